/** Parses the configuration objects of a client, as the addon's constructors do. */
import type { Bridge } from '../bridge.ts';
import { globalAliases, globalSettings, topicAliases, topicSettings } from './honoured.ts';
import type { Setting, Value } from './kinds.ts';
import {
  otherGlobalSettings,
  otherTopicSettings,
  pointerSettings,
  type SettingGroup,
} from './others.ts';

type Values<T extends Record<string, Setting>> = { [Name in keyof T]: T[Name]['initial'] };

/** The values of one scope: global, or the defaults for topics. */
export class Scope<T extends Record<string, Setting>> {
  readonly values: Values<T>;
  readonly #honoured: T;
  readonly #others: readonly SettingGroup[];
  readonly #aliases: Readonly<Record<string, string>>;
  readonly #given = new Set<string>();

  constructor(
    honoured: T,
    others: readonly SettingGroup[],
    aliases: Readonly<Record<string, string>>,
  ) {
    this.#honoured = honoured;
    this.#others = others;
    this.#aliases = aliases;
    const initial = Object.entries(honoured).map(([name, one]) => [name, one.initial]);
    this.values = Object.fromEntries(initial);
  }

  isGiven(name: keyof T & string): boolean {
    return this.#given.has(name);
  }

  /** False if this scope has no such setting. */
  set(alias: string, given: string, bridge: Bridge): boolean {
    const name = Object.hasOwn(this.#aliases, alias) ? this.#aliases[alias]! : alias;
    if (Object.hasOwn(this.#honoured, name)) {
      (this.values as Record<string, Value>)[name] = this.#honoured[name]!.parse(given, name);
      this.#given.add(name);
      return true;
    }
    const group = this.#others.find(({ settings }) => Object.hasOwn(settings, name));
    if (group === undefined) return false;
    const setting = group.settings[name]!;
    if (setting.parse(given, name) === setting.initial) return true;
    const what = `the librdkafka setting ${name}`;
    if (
      group.treatment === 'rejected' &&
      name.includes('oauthbearer') &&
      !bridge.client.takesTokens
    )
      throw bridge.refusal(what, 'use PLAIN or SCRAM');
    if (group.treatment === 'rejected') throw bridge.refusal(what, group.note);
    if (group.treatment === 'reported') bridge.report(name, `${what} is ignored: ${group.note}`);
    return true;
  }
}

const newTopicScope = () => new Scope(topicSettings, otherTopicSettings, topicAliases);

export interface Settings {
  readonly global: Scope<typeof globalSettings>;
  readonly topic: Scope<typeof topicSettings>;
}

/** Throws librdkafka's error for an unknown name or an invalid value. */
export function parseSettings(given: unknown, ofTopics: unknown, bridge: Bridge): Settings {
  if (!isObject(given)) throw new Error('Global configuration data must be specified');
  const global = new Scope(globalSettings, otherGlobalSettings, globalAliases);
  const inherited = newTopicScope();
  for (const [name, value] of entriesOf(given)) {
    const isKnown =
      global.set(name, value, bridge) || inherited.set(name.replace(/^topic\./, ''), value, bridge);
    if (!isKnown) throw unknown(name);
  }
  if (!isObject(ofTopics)) return { global, topic: inherited };
  // A topic configuration, even an empty one, replaces the topic settings of the global one.
  const topic = newTopicScope();
  for (const [name, value] of entriesOf(ofTopics)) {
    if (!topic.set(name.replace(/^topic\./, ''), value, bridge)) throw unknown(name);
  }
  return { global, topic };
}

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

const entriesOf = (settings: object): [string, string][] =>
  Object.entries(settings)
    .filter(([, value]) => typeof value !== 'function')
    .map(([name, value]) => [name, String(value)]);

const unknown = (name: string): Error =>
  new Error(
    pointerSettings.includes(name)
      ? `Property "${name}" must be set through dedicated .._set_..() function`
      : `No such configuration property: "${name}"`,
  );
