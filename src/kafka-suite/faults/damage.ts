/** What kinds that damage stored bytes have in common. */
import * as z from 'zod';
import type { ClusterTopology } from '../model/topology.ts';

const logFile = /\.log$/;
const quorumFile = /^__cluster_metadata-0\//;

/** Which files are hit. */
const places = {
  records: (path: string) => logFile.test(path) && !quorumFile.test(path),
  metadata: (path: string) => quorumFile.test(path),
  anything: () => true,
} as const;

type Place = keyof typeof places;

const placeNames = Object.keys(places) as [Place, ...Place[]];

/** A damaged replica is to be healed well before a trial ends. */
export const mostScrubIntervalMs = 5_000;

/** Whether brokers read their records again soon enough to find in a trial what is damaged. */
export const findsDamage = ({
  logScrubIntervalMs = Number.POSITIVE_INFINITY,
}: {
  readonly logScrubIntervalMs?: number | undefined;
}): boolean => logScrubIntervalMs <= mostScrubIntervalMs;

/** Records unless a plan says otherwise: what else is damaged nobody heals. */
export const placeField = z.enum(placeNames).default('records');

/** A user's machine has no Kafka logs: its records are whatever it stores. */
export const isAt = (
  place: Place,
  machine: string,
  { own }: ClusterTopology,
): ((path: string) => boolean) =>
  places[[...own.values()].flat().includes(machine) ? 'anything' : place];
