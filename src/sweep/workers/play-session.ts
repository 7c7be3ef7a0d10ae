/**
 * The worker's side of `ordeal play`: one trial that waits in its chaos for the next move. Between
 * moves it stands still, so that it goes as fast as whoever plays wants it to.
 */

import type { Hand, Move } from '../../harness/run/options.ts';
import type { BasePlan } from '../../harness/scenario/plan.ts';
import { recordOf, type TraceRecord } from '../../harness/trace/record.ts';
import { metadataPartition } from '../../kafka-suite/model/partition-logs.ts';
import { mostNodesInFull } from '../../report/format.ts';
import { repeatFinder } from '../../report/repeats.ts';
import type { Fault } from '../../trial/faults/registry.ts';
import type { RunRecord } from '../../trial/run/result.ts';
import { hasCluster } from '../../trial/scenario/no-cluster.ts';
import { redactFor } from '../credentials.ts';
import { UsageError } from '../exit.ts';
import { writeAside } from '../files/write-aside.ts';
import { filesOf } from '../results/output.ts';
import { loadScenario, nameToGive } from '../scenarios.ts';
import { isKafka } from '../systems.ts';
import { timedTrial } from '../trial/timed-trial.ts';

export type PlayMove =
  | { readonly begin: { readonly scenario: string; readonly seed: string } }
  /** Goes on for so long, then hits. */
  | { readonly onMs: number; readonly inject: Fault | null }
  /** Chaos is over: the cluster heals and is checked, and the plan is kept in this folder. */
  | { readonly decide: string };

export interface PlayNews {
  /** What has happened since the last move, but for disks and events of the kernel. */
  readonly records: readonly TraceRecord[];
  readonly problem: string | null;
  /** When all is over. */
  readonly result: RunRecord | null;
}

const routineApis = new Set(['Fetch', 'BrokerHeartbeat', 'ApiVersions']);
const routineKinds = new Set([
  'settings-used',
  'high-watermark-stored',
  'metadata-applied',
  'quorum-high-watermark',
  'snapshot-loaded',
]);

/** Finds what the page of a large cluster does without: tens of thousands of records a second. */
function noiseFinder(): (record: TraceRecord) => boolean {
  const isRepeat = repeatFinder();
  return (record) => {
    if (record.is === 'rpc')
      return routineApis.has(record.api) && record.failure === null && record.errors.length === 0;
    if (record.is !== 'observation') return false;
    const { kind, offset, partition } = record.observation;
    return routineKinds.has(kind) || partition === metadataPartition || isRepeat(kind, offset);
  };
}

/** The trial under way, seen from the moves. */
class Session implements Hand {
  records: TraceRecord[] = [];
  readonly file: string;
  #atMs = 0;
  #move: (move: Move | null) => void = () => {};
  #ready: (problem: string | null) => void = () => {};
  readonly over: Promise<{ readonly record: RunRecord; readonly plan: BasePlan }>;

  constructor({ file, scenario }: Awaited<ReturnType<typeof loadScenario>>, seed: string) {
    this.file = file;
    const isLarge = isKafka(scenario) && scenario.cluster.brokers > mostNodesInFull;
    const isNoise = isLarge ? noiseFinder() : () => false;
    const redact = redactFor(scenario);
    const write = (entry: Parameters<typeof recordOf>[0]): void => {
      const { is } = entry.fact;
      if (is === 'event' || is === 'disk') return;
      const record = recordOf(entry);
      if (!isNoise(record)) this.records.push(redact(record));
    };
    this.over = timedTrial(scenario, seed, { hand: this, trace: { write } }).then(
      ({ record, outcome: { plan } }) => ({ record, plan }),
    );
  }

  next(problem: string | null): Promise<Move | null> {
    this.#ready(problem);
    return new Promise((move) => {
      this.#move = move;
    });
  }

  /** Until the trial waits for its next move, or is over. */
  async go(onMs: number | null, inject: Fault | null): Promise<string | null> {
    const ready = new Promise<string | null>((resolve) => {
      this.#ready = resolve;
    });
    this.#atMs += onMs ?? 0;
    this.#move(onMs === null ? null : { atMs: this.#atMs, inject });
    return Promise.race([ready, this.over.then(() => null)]);
  }

  taken(): TraceRecord[] {
    return this.records.splice(0);
  }
}

let session: Session | null = null;

export async function play(move: PlayMove): Promise<PlayNews> {
  if ('begin' in move) {
    const loaded = await loadScenario(move.begin.scenario);
    if (!isKafka(loaded.scenario) || !hasCluster(loaded.scenario))
      throw new UsageError('play shows a Kafka cluster, and this scenario has none');
    session = new Session(loaded, move.begin.seed);
    const problem = await session.go(0, null);
    return { records: session.taken(), problem, result: null };
  }
  if (session === null) throw new Error('no trial is running');
  if ('onMs' in move) {
    const problem = await session.go(move.onMs, move.inject);
    return { records: session.taken(), problem, result: null };
  }
  await session.go(null, null);
  const { record, plan } = await session.over;
  const kept = filesOf({ file: nameToGive(session.file), record, plan });
  return { records: session.taken(), problem: writeAside(move.decide, kept), result: record };
}
