/**
 * What a plan says beside the defaults, in its configuration and in the fields of its faults, as a
 * list of which few entries may matter: an entry that is left out is back at its default.
 */
import type * as z from 'zod';
import { networkSchema } from '../../../harness/scenario/scenario.ts';
import type { ChangesOf } from '../../../harness/search/shrink/attempts.ts';
import type { ListOf } from '../../../harness/search/shrink/subset.ts';
import { towards } from '../../../harness/search/shrink/towards.ts';
import { activitySchema } from '../../../kafka-suite/activities/registry.ts';
import { groupSchema } from '../../../kafka-suite/config/group.ts';
import { clusterSchema, topicSchema } from '../../../kafka-suite/config/scenario.ts';
import { shareGroupSchema } from '../../../kafka-suite/config/share-group.ts';
import { workloadSchema } from '../../../kafka-suite/config/workload.ts';
import { faultSchema } from '../../faults/registry.ts';
import type { Plan } from '../../scenario/plan.ts';

/** Where an entry stands: `cluster`, `settings`, `replicaLagTimeMaxMs`. */
type Path = readonly (string | number)[];

/** Less of these is simpler, whatever the default is. */
const numbersOfThings =
  'name brokers partitions replicationFactor producers consumers members recordsPerSecond script';
/** What the budget asks of a fault is no part of what it does. */
const notOfDefaults = new Set([...numbersOfThings.split(' '), 'needs']);

export const differencesOf: ListOf<Path, Plan> = {
  read: (plan) => differences(plan, defaultsOf(plan), []),
  write(plan, kept) {
    const isKept = new Set(kept.map((path) => path.join(' ')));
    const defaults = defaultsOf(plan);
    return differences(plan, defaults, [])
      .filter((path) => !isKept.has(path.join(' ')))
      .reduce<unknown>((changed, path) => withDefault(changed, defaults, path), plan) as Plan;
  },
};

/** Their defaults would make the cluster larger. */
const ofInternalTopics =
  /^(offsetsTopic|transactionStateLog)(NumPartitions|ReplicationFactor|MinIsr)$/;
/** They aim a fault at one effect. Without them, it would hit that effect only by chance. */
const aimOfFault = new Set(['operation', 'durationMs']);

function staysForService({ faults }: Plan, [part, index, ...rest]: Path): boolean {
  const name = String(rest.at(-1));
  if (part === 'cluster') return ofInternalTopics.test(name);
  return part === 'faults' && faults[Number(index)]!.kind === 'at-effect' && aimOfFault.has(name);
}

export const differencesOfService: ListOf<Path, Plan> = {
  read: (plan) => differencesOf.read(plan).filter((path) => !staysForService(plan, path)),
  write(plan, kept) {
    const staying = differencesOf.read(plan).filter((path) => staysForService(plan, path));
    return differencesOf.write(plan, [...kept, ...staying]);
  },
};

/** Values that cannot be at their default, each as near to it as it can be. */
export const valuesOf =
  (list: ListOf<Path, Plan>): ChangesOf<Plan> =>
  (plan) => {
    const defaults = defaultsOf(plan);
    return list.read(plan).flatMap((path) => {
      const [value, standard] = [at(plan, path), at(defaults, path)];
      if (!Number.isInteger(value) || !Number.isInteger(standard)) return [];
      return [(now: Plan) => nearer(now, standard as number, path)];
    });
  };

function nearer(plan: Plan, standard: number, path: Path): Plan[] {
  const value = at(plan, path) as number;
  const [, ...others] = towards(standard, value);
  return others.map((less) => withValue(plan, less, path) as Plan);
}

function defaultsOf({ activities, faults, points, topics, workload }: Plan): unknown {
  return {
    faults: faults.map((fault) => ({ ...plain(faultSchema, fault), durationMs: 0 })),
    activities: activities?.map((activity) => plain(activitySchema, activity)),
    points: points?.map((point) => ({ ...point, perMille: 1000, longestMs: 1 })),
    cluster: clusterSchema.parse({}),
    network: networkSchema.parse({}),
    topics: topics?.map(({ name }) => topicSchema.parse({ name })),
    workload: {
      ...workloadSchema.parse({}),
      groups: workload.groups?.map(({ name }) => groupSchema.parse({ name })),
      shareGroups: workload.shareGroups?.map(({ name }) => shareGroupSchema.parse({ name })),
    },
  };
}

/** The same with each field that may be left out as it is then. */
function plain<T extends object>(schema: z.ZodType, value: T): Partial<T> {
  const fields = Object.entries(value).map(([name, given]) => {
    const { [name]: _, ...others } = value as Container;
    const { success, data } = schema.safeParse(others);
    return [name, success ? (data as Container)[name] : given];
  });
  return Object.fromEntries(fields);
}

function differences(value: unknown, standard: unknown, path: Path): Path[] {
  if (JSON.stringify(value) === JSON.stringify(standard)) return [];
  if (!isContainer(value) || !isContainer(standard)) return path.length > 1 ? [path] : [];
  const names = Object.keys(value).filter((name) => !notOfDefaults.has(name));
  return names.flatMap((name) => differences(value[name], standard[name], [...path, name]));
}

type Container = Readonly<Record<string, unknown>>;

/** Objects, and lists of objects, whose entries have defaults of their own. */
function isContainer(value: unknown): value is Container {
  if (typeof value !== 'object' || value === null) return false;
  return !Array.isArray(value) || (value.length > 0 && typeof value[0] === 'object');
}

const at = (value: unknown, path: Path): unknown =>
  path.reduce((found, name) => (found as Container | undefined)?.[name], value);

const withDefault = (plan: unknown, defaults: unknown, path: Path): unknown =>
  withValue(plan, at(defaults, path), path);

/** With another value at this path; without the entry where that is undefined. */
function withValue(whole: unknown, value: unknown, [name, ...rest]: Path): unknown {
  if (name === undefined) return value;
  const container = whole as Container;
  const changed = withValue(container[name], value, rest);
  if (Array.isArray(whole)) return whole.with(Number(name), changed);
  const { [name]: _, ...others } = container;
  return changed === undefined ? others : { ...container, [name]: changed };
}
