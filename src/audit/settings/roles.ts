/** Decides whether an entry configures the brokers, the topic, the producer or the consumer. */
import { basename } from 'node:path';
import { type Entry, type Input, invalid, type Role } from '../files/entry.ts';
import { isOfLibrdkafka, javaNames, knownSetting, sharedNames } from './catalog.ts';

/** An entry under its Java name, without a role prefix. */
export interface Placed {
  readonly entry: Entry;
  readonly name: string;
  /** Null if the audit does not model it; `reason` then says why. */
  readonly role: Role | null;
  readonly reason?: string;
}

const allRoles: readonly Role[] = ['broker', 'topic', 'producer', 'consumer', 'audit'];

const fileNames: readonly (readonly [RegExp, ...Role[]])[] = [
  [/server|broker/i, 'broker'],
  [/topic/i, 'topic'],
  [/producer/i, 'producer'],
  [/consumer/i, 'consumer'],
  [/client/i, 'producer', 'consumer'],
];

export const rolesOfName = (name: string): Role[] =>
  allRoles.filter((role) => knownSetting(role, javaNames.get(name) ?? name) !== undefined);

/** `producer.acks` is a prefixed name; `producer.id.expiration.ms` is a broker's own. */
function withoutPrefix({ name, role }: Entry): { name: string; role: Role | undefined } {
  const [, prefix, rest] = /^(broker|topic|producer|consumer)\.(.+)$/.exec(name) ?? [];
  const isPrefixed = rest !== undefined && role === undefined && rolesOfName(name).length === 0;
  return isPrefixed ? { name: rest, role: prefix as Role } : { name, role };
}

export function placeEntries({ path, entries }: Input): Placed[] {
  const named = fileNames.flatMap(([pattern, ...roles]) =>
    path !== null && pattern.test(basename(path)) ? roles : [],
  );
  const evident = new Set(path === null ? [] : entries.flatMap(evidentRoles));
  return entries.map((entry): Placed => {
    const given = withoutPrefix(entry);
    const name = javaNames.get(given.name) ?? given.name;
    const roles = javaNames.has(given.name)
      ? rolesOfName(name).filter((role) => role === 'producer' || role === 'consumer')
      : rolesOfName(name);
    const within = (allowed: Iterable<Role>): Placed => {
      const role = roles.find((one) => [...allowed].includes(one)) ?? null;
      return { entry, name, role };
    };
    if (given.role !== undefined) return within([given.role]);
    if (roles.length === 0 || roles[0] === 'audit') return within(path === null ? roles : []);
    if (named.length > 0) {
      const placed = within(named);
      if (placed.role !== null || sharedNames.has(name)) return placed;
      return { ...placed, reason: `a ${roles[0]} setting in a ${named[0]} file` };
    }
    if (!sharedNames.has(name) || javaNames.has(given.name)) return within(roles);
    const isOfClient = evident.has('producer') || evident.has('consumer');
    if (isOfClient !== evident.has('broker')) return within(evident);
    throw invalid(
      entry,
      `brokers and clients both have it: write broker.${name} or producer.${name}`,
    );
  });
}

/** What an entry reveals about the purpose of its file. */
export function evidentRoles({ name, role }: Entry): Role[] {
  if (role !== undefined || sharedNames.has(name)) return [];
  if (/^(node\.id|broker\.id|process\.roles|log\.dirs|listeners)$/.test(name)) return ['broker'];
  if (name === 'group.id' || name.endsWith('.deserializer')) return ['consumer'];
  if (name === 'bootstrap.servers' || name.endsWith('.serializer')) return ['producer'];
  return javaNames.has(name) ? rolesOfName(name).slice(-1) : rolesOfName(name).slice(0, 1);
}

/** The first entry that only librdkafka understands. */
export const signOfLibrdkafka = (entries: readonly Entry[]): Entry | undefined =>
  entries.find((entry) => isOfLibrdkafka(withoutPrefix(entry).name));
