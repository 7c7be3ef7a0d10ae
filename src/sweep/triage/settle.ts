/**
 * What a sweep says of its failures in the end: a line for each distinct one. One that the store
 * does not know is shrunk, as far as there is time, and kept there.
 */

import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { entryOf } from '../../harness/run/accepted-gaps.ts';
import type { BasePlan } from '../../harness/scenario/plan.ts';
import { combined } from '../../report/merge.ts';
import { type DistinctFailure, runKey } from '../../report/reporter.ts';
import { needsStrict } from '../../trial/checks/registry.ts';
import type { RunRecord } from '../../trial/run/result.ts';
import { overlaps, type Signature, signatureOf } from '../../trial/search/shrink/signature.ts';
import { scriptedRecordsOf, storyOf } from '../../trial/search/shrink/story.ts';
import { reproduceCommand, strictIf } from '../results/reproduce.ts';
import { shrinkingLine } from '../shrink/progress.ts';
import { shrinkFailure } from '../shrink/shrink-failure.ts';
import type { DescribedScenario } from '../workers/described.ts';
import type { Workers } from '../workers/workers.ts';
import { type Alike, keyOf } from './failures.ts';
import { addNote, addPlan, hasOldShape, type Known, type Seen } from './store.ts';
import type { TimeBudget } from './time-budget.ts';

export interface Settling {
  readonly workers: Workers;
  /** By name. */
  readonly scenarios: ReadonlyMap<string, DescribedScenario>;
  /** The store's folder, and what it knew before the sweep. */
  readonly folder: string;
  readonly known: readonly Known[];
  readonly commit: string;
  /** Whether what is new is shrunk. */
  readonly shrinks: boolean;
  readonly time: TimeBudget;
  readonly interrupted: AbortSignal;
  onWarning(problem: string): void;
}

const mostRuns = 400;

type Identity = Pick<Alike, 'scenario' | 'signature'>;

/** Whether the store lacks a shrunk plan of this failure. */
export const isUnshrunk = (alike: Identity, known: readonly Known[]): boolean =>
  (storedAs(alike, known)?.smallest.story ?? null) === null;

function storedAs({ scenario, signature }: Identity, known: readonly Known[]): Known | undefined {
  const key = keyOf(scenario, signature);
  const isIt = (seen: Seen): boolean => keyOf(seen.scenario, seen as unknown as Signature) === key;
  const wasIt = (seen: Seen): boolean =>
    seen.scenario === scenario && seen.property === signature.property && overlaps(seen, signature);
  return (
    known.find(({ sightings }) => sightings.some(isIt)) ??
    known.find((one) => hasOldShape(one) && one.sightings.some(wasIt))
  );
}

/** A strict trial reports a failure under its diagnostic cause, and a mute of that still holds. */
const mutedAsSuspicion = (
  { scenario, record }: Alike,
  known: readonly Known[],
): Known | undefined =>
  record.suspicions
    ?.map((one) => storedAs({ scenario, signature: signatureOf(one) }, known))
    .find((one) => one?.muted);

/** Those of most seeds first; none where it is interrupted. */
export async function triageFailures(
  failures: readonly Alike[],
  settling: Settling,
): Promise<DistinctFailure[]> {
  const untilMs = performance.now() + settling.time.shrinkingMs();
  const lines = new Map<string, DistinctFailure>();
  for (const [index, alike] of failures.entries()) {
    const shareMs = (untilMs - performance.now()) / (failures.length - index);
    const found = await settleOne(alike, settling, shareMs);
    if (found === null) return [];
    const line = found.status === 'muted' ? withMutedRuns(found, alike, settling) : found;
    const same = lines.get(line.id);
    lines.set(line.id, same === undefined ? line : combined(same, line));
  }
  return [...lines.values()].sort((a, b) => b.seeds - a.seeds);
}

/** A mute does not cover a property, flow or service that has failed only since then. */
function withMutedRuns(
  line: DistinctFailure,
  { scenario, signature, seeds }: Alike,
  { known, scenarios, onWarning }: Settling,
): DistinctFailure {
  const { mutedWith, mutedSubjects } = known.find(({ id }) => id === line.id)!;
  const { allowed } = scenarios.get(scenario)!;
  const covered = [signature.property, ...allowed, ...(mutedWith ?? [])];
  const isNew = (property: string): boolean => mutedWith !== null && !covered.includes(property);
  const isNewSubject = (one: string): boolean =>
    mutedSubjects.length > 0 &&
    !mutedSubjects.includes(one) &&
    !allowed.some((property) => one.startsWith(`${property} `));
  const newIn = ({ violated, subjects }: Alike['seeds'][number]): string[] =>
    violated.some(isNew) ? violated.filter(isNew) : subjects.filter(isNewSubject);
  const mutedRuns = seeds
    .filter((one) => newIn(one).length === 0 && !one.hasEndedEarly)
    .map(({ seed }) => runKey({ scenario, seed }));
  const other = seeds.find((one) => newIn(one).length > 0);
  // Only a sweep that was resumed after the mute has such a seed.
  const cut = seeds.find((one) => one.hasEndedEarly);
  if (cut !== undefined)
    onWarning(
      `${line.id} is muted, but ${scenario} seed ${cut.seed} ran before that, and got no faults ` +
        'after its loss. Run it again',
    );
  if (other === undefined) return { ...line, ...(cut && { status: 'known' }), mutedRuns };
  onWarning(
    `${line.id} is muted, but ${scenario} seed ${other.seed} also violates ` +
      `${newIn(other).join(', ')}. To accept that, mute it again`,
  );
  return { ...line, status: 'known', mutedRuns };
}

async function settleOne(
  alike: Alike,
  settling: Settling,
  wallMs: number,
): Promise<DistinctFailure | null> {
  const { scenario, signature, record, seeds } = alike;
  const { folder, commit, known, interrupted } = settling;
  const before = storedAs(alike, known) ?? mutedAsSuspicion(alike, known);
  const violated = [...new Set(seeds.flatMap((one) => one.violated))];
  const subjects = [...new Set(seeds.flatMap((one) => one.subjects))];
  const now = {
    at: new Date().toISOString(),
    commit,
    seeds: seeds.length,
    violated,
    ...(subjects.length > 0 && { subjects }),
  };
  const found = isUnshrunk(alike, known) ? await smallestOf(alike, settling, wallMs) : null;
  if (interrupted.aborted) return null;
  if (before !== undefined && !found?.isShrunk) {
    const { hasOldShape: _, ...kept } = before.smallest;
    const seen: Seen = { ...kept, ...now, ...signature };
    keep(settling, before.id, seen);
    return lineOf(before.id, { ...seen, scenario }, before, settling, alike.first);
  }
  const { plan, record: last, atRisk, marks, ...how } = found!;
  const services = last.processes?.map(({ machine }) => machine);
  const story = how.isShrunk ? storyOf(plan, services) : null;
  // Equal symptoms of two scenarios with their own code are two bugs, whatever faults show them.
  const { bringsCode } = settling.scenarios.get(scenario)!;
  const id = before?.id ?? idOf(signature, bringsCode ? scenario : (story ?? scenario));
  const { name, problem } = addPlan(folder, id, plan, how.responses);
  if (problem !== null) settling.onWarning(problem);
  const seen: Seen = {
    is: 'seen',
    ...now,
    file: settling.scenarios.get(scenario)!.asked,
    scenario,
    ...signature,
    seed: record.seed,
    story,
    plan: name,
    faults: plan.faults.length,
    records: scriptedRecordsOf(plan),
    effective: last.faults.filter(({ tookEffect }) => tookEffect).length,
    atRisk,
    marks: [...marks],
    configuration: settling.scenarios.get(scenario)!.configuration,
    faultsDigest: settling.scenarios.get(scenario)!.faults,
    loadDigest: settling.scenarios.get(scenario)!.load,
    gaps: last.gaps?.map(entryOf),
    ...(last.toolchain && { toolchain: last.toolchain }),
  };
  keep(settling, id, seen);
  const same = known.find((one) => one.id === id);
  return lineOf(id, seen, same, settling, alike.first);
}

function keep({ folder, onWarning }: Settling, id: string, seen: Seen): void {
  const problem = addNote(folder, id, seen);
  if (problem !== null) onWarning(problem);
}

interface Smallest {
  readonly plan: BasePlan;
  readonly record: RunRecord;
  readonly isShrunk: boolean;
  readonly atRisk: boolean;
  readonly marks: readonly string[];
  readonly responses?: string | undefined;
}

/** As it failed, where there is no time to shrink it or that cannot be. */
async function smallestOf(
  { scenario, plan, record, signature, start }: Alike,
  { workers, scenarios, shrinks, time, interrupted, onWarning }: Settling,
  wallMs: number,
): Promise<Smallest> {
  const whole = { plan, record, isShrunk: false, atRisk: false, marks: [] };
  // In real time each attempt takes minutes, so only `ordeal shrink` does it.
  if (record.realTime) return whole;
  // Without `start`, a shrink must first run the whole trial again.
  if (start === undefined && time.leftMs <= record.wallMs) return whole;
  if (!shrinks || wallMs <= 0 || interrupted.aborted || record.violations.length === 0)
    return whole;
  const progress = shrinkingLine();
  const { file } = scenarios.get(scenario)!;
  const subject = { scenario: file, seed: record.seed, plan, bug: null };
  try {
    const limits = { runs: mostRuns, wallMs, time, interrupted, onlyFaults: true };
    const known = start && { ...start, signature, plan, record, sent: [] };
    const shrunk = await time.bound(
      workers,
      shrinkFailure(workers, subject, limits, progress.tell, known),
    );
    return shrunk?.isConfirmed ? { ...shrunk, isShrunk: true } : whole;
  } catch (error) {
    if (!interrupted.aborted && time.leftMs > 0) {
      onWarning(`could not shrink ${scenario} seed ${record.seed}: ${(error as Error).message}`);
    }
    return whole;
  } finally {
    progress.clear();
  }
}

function lineOf(
  id: string,
  seen: Seen,
  before: Known | undefined,
  { folder }: Settling,
  first: string,
): DistinctFailure {
  const { file, seed, plan, scenario, property, shape, story, seeds, faults, records } = seen;
  const muted = before?.muted ?? null;
  return {
    id,
    status: muted !== null ? 'muted' : before === undefined ? 'new' : 'known',
    scenario,
    property,
    shape,
    story,
    seeds,
    first,
    faults,
    records,
    since: (before?.first ?? seen).commit,
    reproduce: strictIf(
      needsStrict(property),
      reproduceCommand(file, seed, join(folder, id, plan), null),
    ),
  };
}

/** `lost-write-3f2a91`: the same for the same failure, whoever finds it. */
export function idOf({ property, shape }: Signature, story: string): string {
  const hash = createHash('sha256').update(JSON.stringify([property, shape, story]));
  // The id names a directory, and a custom property can have any name.
  const name = property.replace(/^\.|[/\\:\p{Cc}]/gu, '_').slice(0, 60);
  return `${name}-${hash.digest('hex').slice(0, 6)}`;
}
