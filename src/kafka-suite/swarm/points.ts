/**
 * Delay points in a plan: which hold during chaos, how often and for how long at most. A fifth of
 * the seeds has none, so that what happens without them is seen as well.
 */

import * as z from 'zod';
import { pickOne } from '../../base/pick.ts';
import { listMachines } from '../../harness/faults/topology.ts';
import type { RandomStream } from '../../host/random.ts';
import { type KafkaPoint, kafkaPoints } from '../../kafka/points.ts';
import { groupsOf } from '../config/group.ts';
import { hasTransactions, type Workload } from '../config/workload.ts';

const pointNames = Object.keys(kafkaPoints) as [KafkaPoint, ...KafkaPoint[]];

/** Longer than any time-out that a hold can still be within. */
const longestHoldMs = 60_000;

/** Without consumer groups these would never hold. */
const ofGroups: readonly KafkaPoint[] = ['offsets-loaded', 'commit-acknowledged', 'group-unloaded'];
/** And without transactions these. */
const ofTransactions: readonly KafkaPoint[] = [
  'transactions-loaded',
  'transactions-unloaded',
  'transaction-prepared',
  'markers-written',
  'transaction-verified',
];

function namesFor(workload: Workload): readonly KafkaPoint[] {
  const idle = [
    ...(groupsOf(workload).length > 0 ? [] : ofGroups),
    ...(hasTransactions(workload) ? [] : ofTransactions),
  ];
  return pointNames.filter((name) => !idle.includes(name));
}

export const pointSchema = z.strictObject({
  name: z.enum(pointNames),
  /** All machines where it is not given. */
  machine: z.string().min(1).max(300).optional(),
  /** Of a thousand passes so many are held. */
  perMille: z.int().min(1).max(1000),
  /** Each for a time between nothing and this. */
  longestMs: z.int().min(1).max(longestHoldMs),
});

export type PlannedPoint = z.output<typeof pointSchema>;

const mostActive = 6;
/** From what a busy thread takes to what a long collection does. */
const holdsMs = [2, 20, 200, 2_000] as const;
const shares = [20, 200, 1_000] as const;

/**
 * Of five seeds one has none, two have a few, each as often and as long as it comes, and two have
 * all of them on all machines, seldom and for long: whatever is under way may be overtaken.
 */
export function generatePoints(
  nodes: readonly string[],
  workload: Workload,
  random: RandomStream,
): PlannedPoint[] {
  return random.int(5) === 0 ? [] : generateActive(nodes, workload, random);
}

function generateActive(
  nodes: readonly string[],
  workload: Workload,
  random: RandomStream,
): PlannedPoint[] {
  const names = namesFor(workload);
  if (random.int(2) === 0) {
    const longestMs = pickOne([200, 1_000, 3_000], random);
    return names.map((name) => ({ name, perMille: pickOne([5, 20], random), longestMs }));
  }
  return Array.from({ length: 1 + random.int(mostActive) }, () =>
    generatePoint(nodes, names, random),
  );
}

function generatePoint(
  nodes: readonly string[],
  names: readonly KafkaPoint[],
  random: RandomStream,
): PlannedPoint {
  const isOfOne = random.int(3) === 0 && nodes.length > 0;
  const machine = isOfOne ? pickOne(nodes, random) : undefined;
  const point = {
    name: pickOne(names, random),
    perMille: pickOne(shares, random),
    longestMs: pickOne(holdsMs, random),
  };
  return machine === undefined ? point : { ...point, machine };
}

/** Others in their place, on the same machines; where the plan tells of none, it stays so. */
export function regeneratePoints(
  points: readonly PlannedPoint[] | undefined,
  workload: Workload,
  random: RandomStream,
): PlannedPoint[] | undefined {
  if (points === undefined) return undefined;
  const machines = points.flatMap(({ machine }) => machine ?? []);
  return generateActive(machines, workload, random);
}

/** Points on machines that the cluster does not have. */
export function pointProblems(points: readonly PlannedPoint[], nodes: readonly string[]): string[] {
  return points.flatMap(({ machine }, index) =>
    machine === undefined || nodes.includes(machine)
      ? []
      : [`points.${index}.machine: "${machine}" is not one of ${listMachines(nodes)}`],
  );
}

/** In milliseconds; 0 where the point is not among them. */
export const longestHoldAt = (
  name: PlannedPoint['name'],
  points: readonly PlannedPoint[] = [],
): number =>
  Math.max(0, ...points.filter((one) => one.name === name).map(({ longestMs }) => longestMs));
