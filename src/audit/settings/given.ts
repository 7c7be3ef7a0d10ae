/** The settings that the user gave: one valid value for each, and a list of those left out. */

import { looksLikeSetting } from '../../kafka/config-files/lines.ts';
import { offsetsTopic } from '../../kafka/metadata/internal-topics.ts';
import { topicConfig } from '../../kafka/metadata/topic-configs.ts';
import { UsageError } from '../../sweep/exit.ts';
import { type Entry, type Input, invalid, type Role } from '../files/entry.ts';
import type { ModelledSetting, UnmodelledSetting } from '../report/result.ts';
import { knownSetting, type Value } from './catalog.ts';
import { type Placed, placeEntries, signOfLibrdkafka } from './roles.ts';

export interface Setting extends ModelledSetting {
  readonly role: Role;
  readonly entry: Entry;
}

const durability =
  /^(min\.insync\.replicas|unclean\.leader\.election\.enable|flush\.(ms|messages))$/;

export class GivenSettings {
  readonly unmodelled: UnmodelledSetting[] = [];
  /** Defaults and simplifications that the result depends on. */
  readonly assumptions: string[] = [];
  readonly #settings = new Map<string, Setting>();
  readonly #librdkafka = new Map<Role, Entry>();

  /** Later inputs override earlier ones. `topic` selects a described topic. Throws a UsageError. */
  constructor(inputs: readonly Input[], topic: string | undefined) {
    const chosen = chooseTopic(inputs, topic);
    if (chosen !== undefined) this.assumptions.push(`The audited topic is ${chosen}.`);
    const latest = new Map<string, Placed>();
    for (const { path, entries } of inputs) {
      const placed = placeEntries({ path, entries: entries.flatMap((e) => ofTopic(e, chosen)) });
      const sign = signOfLibrdkafka(entries);
      for (const one of placed) this.#add(one, latest);
      const roles = placed.map(({ role }) => role);
      const clients = (['producer', 'consumer'] as const).filter((role) => roles.includes(role));
      for (const role of clients.length > 0 ? clients : (['producer', 'consumer'] as const))
        if (sign !== undefined) this.#librdkafka.set(role, sign);
    }
    // Only now, so that `--set` can replace a placeholder in a file.
    for (const [key, { entry, name, role }] of latest) {
      const { read, expected } = knownSetting(role!, name)!;
      if (entry.isDisputed)
        throw invalid(entry, 'it differs between profiles or services: choose a value with --set');
      const value = read(entry.value);
      if (value === null)
        throw invalid(entry, `invalid value: expected ${expected}. ${remedyFor(entry)}`);
      this.#settings.set(key, { role: role!, name, value, source: entry.source, entry });
    }
    for (const entry of inputs.flatMap(({ entries }) => entries)) this.#checkOffsetsTopic(entry);
  }

  get all(): Setting[] {
    return [...this.#settings.values()];
  }

  find(role: Role, name: string): Setting | undefined {
    return this.#settings.get(`${role} ${name}`);
  }

  value<T extends Value>(role: Role, name: string): T | undefined {
    return this.find(role, name)?.value as T | undefined;
  }

  /** A number, moved into the range that the simulation supports. */
  within(role: Role, name: string, fallback: number, least: number, most: number): number {
    const value = this.value<number>(role, name) ?? fallback;
    const bounded = Math.min(most, Math.max(least, value));
    if (bounded !== value) this.assumptions.push(`${name}=${value} is simulated as ${bounded}.`);
    return bounded;
  }

  /** Moves a setting, if it was given, to those that are not modelled. */
  leaveOut(role: Role, name: string, reason: string): void {
    const setting = this.find(role, name);
    if (setting !== undefined) this.#list(setting.entry, reason);
    this.#settings.delete(`${role} ${name}`);
  }

  /** Whether that client is librdkafka. The answer is added to the assumptions. */
  usesLibrdkafka(role: 'producer' | 'consumer'): boolean {
    const stated = this.value('audit', 'client');
    if (stated !== undefined) return stated === 'librdkafka';
    const sign = this.#librdkafka.get(role);
    this.assumptions.push(
      sign === undefined
        ? `The ${role} has Java's defaults (--set client=librdkafka).`
        : `The ${role} has librdkafka's defaults, because of ${sign.source} (--set client=java).`,
    );
    return sign !== undefined;
  }

  /** The simulated offsets topic follows the broker's defaults, so the described one must too. */
  #checkOffsetsTopic(entry: Entry): void {
    if (entry.topic !== offsetsTopic || !durability.test(entry.name)) return;
    const { broker, fallback } = topicConfig(entry.name)!;
    const ofBroker = this.find('broker', broker!)?.entry;
    if (ofBroker?.source === '--set' || entry.value === (ofBroker?.value ?? fallback)) return;
    const remedy = `give its value with --set broker.${broker}=VALUE`;
    throw invalid(entry, `the simulated ${offsetsTopic} follows the broker's default: ${remedy}`);
  }

  #add(placed: Placed, latest: Map<string, Placed>): void {
    const { entry, name, role, reason = null } = placed;
    if (role === null) {
      this.#list(entry, reason);
      return;
    }
    const current = latest.get(`${role} ${name}`)?.entry;
    if (current !== undefined && entry.rank !== undefined && entry.rank < (current.rank ?? 1)) {
      if (entry.rank > 0) this.#list(entry, `overridden by ${current.source}`);
      return;
    }
    // `--set min.insync.replicas=2` is meant for the audited topic too.
    const isForBoth = entry.source === '--set' && role === 'broker' && entry.name === name;
    for (const key of [`${role} ${name}`, ...(isForBoth ? [`topic ${name}`] : [])]) {
      const before = latest.get(key)?.entry;
      if (before !== undefined && before.value !== entry.value)
        this.#list(before, `overridden by ${entry.source}`);
      latest.delete(key);
    }
    latest.set(`${role} ${name}`, placed);
  }

  #list({ name, source }: Entry, reason: string | null): void {
    if (looksLikeSetting(name)) this.unmodelled.push({ name, source, reason });
    else this.unmodelled.push({ name: null, source, reason: 'not a Kafka setting' });
  }
}

const remedyFor = ({ source, value }: Entry): string => {
  if (source === '--set') return 'Correct the flag';
  if (/\$[{\w]/.test(value)) return 'Variables are not resolved: give the value with --set';
  if (/^["']/.test(value)) return 'Remove the quotes';
  if (/\s[#;!]|\/\//.test(value)) return 'Move the comment to a line of its own';
  return 'Correct the line, or override it with --set';
};

/** The entry as it applies to the audit; none if it describes another topic. */
function ofTopic(entry: Entry, chosen: string | undefined): Entry[] {
  if (entry.topic === undefined || entry.topic === chosen) return [entry];
  if (entry.topic !== offsetsTopic) return [];
  if (entry.name === 'replication.factor')
    return [{ ...entry, name: 'offsets.topic.replication.factor', role: 'broker' }];
  // The simulated offsets topic follows the broker's defaults, so this is listed as not modelled.
  return [{ ...entry, name: `offsets.topic.${entry.name}`, role: 'broker' }];
}

function chooseTopic(inputs: readonly Input[], asked: string | undefined): string | undefined {
  const topics = new Map<string, string>();
  for (const { topic, name, value } of inputs.flatMap(({ entries }) => entries))
    if (topic !== undefined && !topic.startsWith('__'))
      topics.set(topic, `${topics.get(topic) ?? ''} ${name}=${value}`);
  const names = [...topics.keys()];
  const listed = `${names.slice(0, 10).join(', ')}${names.length > 10 ? ', …' : ''}`;
  if (asked !== undefined && !topics.has(asked)) {
    const remedy = listed === '' ? 'add the output of kafka-topics --describe' : `use ${listed}`;
    throw new UsageError(`--topic: no file describes that topic: ${remedy}`);
  }
  if (asked === undefined && new Set(topics.values()).size > 1)
    throw new UsageError(`the described topics have different settings: give --topic (${listed})`);
  return asked ?? names[0];
}
