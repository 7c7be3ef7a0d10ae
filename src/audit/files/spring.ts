/** Spring Boot's `spring.kafka.*` properties, as the settings that its clients get. */
import { yamlLeaves } from '../../formats/yaml-leaves.ts';
import { UsageError } from '../../sweep/exit.ts';
import { knownSetting } from '../settings/catalog.ts';
import type { Entry } from './entry.ts';

/** Spring's own names, without separators. Those that end in `interval` are durations. */
const kafkaNames: ReadonlyMap<string, string> = new Map([
  ['producer acks', 'acks'],
  ['producer retries', 'retries'],
  ['producer compressiontype', 'compression.type'],
  ['producer transactionidprefix', 'transactional.id'],
  ['consumer enableautocommit', 'enable.auto.commit'],
  ['consumer autocommitinterval', 'auto.commit.interval.ms'],
  ['consumer autooffsetreset', 'auto.offset.reset'],
  ['consumer heartbeatinterval', 'heartbeat.interval.ms'],
  ['consumer maxpollinterval', 'max.poll.interval.ms'],
  ['consumer maxpollrecords', 'max.poll.records'],
]);

const ranks = { default: 0, commonProperties: 1, ownName: 2, ownProperties: 3 };
const unread = /^spring\.(cloud\.stream|kafka\.streams|config\.import|application\.json)\b/;
const profile = /^spring\.(config\.activate\.|profiles(\.\d+)?$)/;

const dotted = ({ key = '' }: Entry): string =>
  key
    .toLowerCase()
    .replace(/[\]\s]/g, '')
    .replace(/[._[]+/g, '.');

export const isOfSpring = (entry: Entry): boolean =>
  /^spring\.(kafka|cloud\.stream)\./.test(dotted(entry)) ||
  (isJson(entry) && changesGuarantees(entry));

const isJson = (entry: Entry): boolean => dotted(entry) === 'spring.application.json';

/** The settings within `SPRING_APPLICATION_JSON`. Null for another entry, or for invalid JSON. */
export function settingsInJson(entry: Entry): Entry[] | null {
  if (!isJson(entry)) return null;
  try {
    const leaves = yamlLeaves(JSON.stringify(JSON.parse(entry.value)), (_, problem) => {
      throw new UsageError(problem);
    });
    return leaves.flat().map(({ key, value }) => ({ ...entry, key, value }));
  } catch {
    return null;
  }
}

/** Whether the JSON has a setting that the audit models or refuses, or might have one. */
const changesGuarantees = (json: Entry): boolean =>
  settingsInJson(json)
    ?.filter(isOfSpring)
    .some((one) => unread.test(dotted(one)) || settingsOf(one).some(({ role }) => role)) ??
  /kafka|cloud\W+stream/i.test(json.value);

/** Other entries stay as they are. Throws a UsageError. */
export function withSpringSettings(entries: readonly Entry[]): readonly Entry[] {
  if (!entries.some(isOfSpring)) return entries;
  const consumer = entries.find((one) => /^spring\.kafka\.(consumer|listener)\./.test(dotted(one)));
  const settings = withDisputes(entries, entries.flatMap(settingsOf));
  if (consumer === undefined) return settings;
  // A listener container commits by itself, after the listener has returned.
  const source = `${consumer.source}, Spring's default`;
  const name = 'enable.auto.commit';
  return [...settings, { name, value: 'false', source, role: 'consumer', rank: ranks.default }];
}

function settingsOf(entry: Entry): Entry[] {
  const key = dotted(entry);
  const [refused] = unread.exec(key) ?? [];
  if (refused !== undefined)
    throw new UsageError(
      `${entry.source}: ${refused} is not read, and can change a guarantee: leave it out, and ` +
        "give the client's settings in a properties file or with --set",
    );
  const [, client, map, rest] =
    /^spring\.kafka\.(?:(producer|consumer|admin)\.)?(properties\.)?(.+)/.exec(key) ?? [];
  if (rest === undefined) return [entry];
  const name = map ? rest : kafkaNames.get(`${client} ${rest.replace(/[.-]/g, '')}`);
  if (name === undefined) return [{ ...entry, name: key }];
  const rank = map ? ranks[client ? 'ownProperties' : 'commonProperties'] : ranks.ownName;
  const role = (['producer', 'consumer'] as const).find(
    (one) => one === (client ?? one) && knownSetting(one, name) !== undefined,
  );
  const value = !map && name.endsWith('.ms') ? milliseconds(entry.value) : entry.value;
  return [role ? { ...entry, name, value, role, rank } : { ...entry, name: key, rank }];
}

/** `5s` or `PT5S`. Other text is returned as it is. */
function milliseconds(text: string): string {
  const [, count, unit = ''] = /^(?:pt(?!.*ms))?(\d+)(ms|s|m|h)$/.exec(text.toLowerCase()) ?? [];
  const unitMs = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 }[unit];
  return unitMs === undefined ? text : String(Number(count) * unitMs);
}

/** Marks each setting whose value depends on the profile or the Compose service. */
function withDisputes(entries: readonly Entry[], settings: readonly Entry[]): Entry[] {
  const profiles = new Set(entries.filter((one) => profile.test(dotted(one))).map((e) => e.part));
  // Null stands for the documents that apply in every profile.
  const scopeOf = ({ part }: Entry) =>
    typeof part === 'string' || profiles.has(part) ? part : null;
  const all = new Set(entries.filter((one) => /^spring\./.test(dotted(one))).map(scopeOf));
  const modelled = settings.filter(({ role, rank }) => role !== undefined && rank !== undefined);
  const disputed = [...new Set(modelled.map(({ name }) => name))].filter((name) => {
    const peers = modelled.filter((one) => one.name === name);
    const scopes = new Set(peers.map(scopeOf));
    if (peers.some(({ value }) => value !== peers[0]!.value) && scopes.size > 1) return true;
    return !scopes.has(null) && scopes.size < all.size;
  });
  return settings.map((one) => (disputed.includes(one.name) ? { ...one, isDisputed: true } : one));
}
