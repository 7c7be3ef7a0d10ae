/**
 * The distinct failures of a sweep with `--kafka` or `--bug`. They do not enter the store, which
 * replays its plans on the default cluster. A smaller plan is saved beside the result of its trial.
 */

import { join } from 'node:path';
import { combined } from '../../report/merge.ts';
import type { DistinctFailure } from '../../report/reporter.ts';
import { apachePasses } from '../../trial/search/rules.ts';
import { violationWith } from '../../trial/search/shrink/signature.ts';
import { scriptedRecordsOf, storyOf } from '../../trial/search/shrink/story.ts';
import { writeAside } from '../files/write-aside.ts';
import { runFolder, smallestName } from '../results/output.ts';
import { planText } from '../results/plan-file.ts';
import { reproduceCommand, strictIf } from '../results/reproduce.ts';
import type { Settings } from '../run/settings.ts';
import { shrinkingLine } from '../shrink/progress.ts';
import { type Shrunk, shrinkFailure } from '../shrink/shrink-failure.ts';
import { impliesStrict } from '../trial/injected-bugs.ts';
import type { TrialRunner } from '../trial/request.ts';
import type { Alike } from './failures.ts';
import { idOf, type Settling } from './settle.ts';

type Parts = Omit<Settling, 'folder' | 'known'> &
  Pick<Settings, 'directory' | 'outputDir' | 'kafka' | 'bug'>;

/** Each run costs up to a minute. `ordeal shrink` goes further. */
const mostRuns = 16;

const findingOf = ({ record, signature }: Alike): string | undefined =>
  violationWith(record, signature)?.knownFinding;

/** A known finding has its own scenario, and a scenario other than a swarm is small already. */
export const isWorthShrinking = (alike: Alike, { scenarios }: Pick<Parts, 'scenarios'>): boolean =>
  alike.record.apacheKafka !== undefined &&
  scenarios.get(alike.scenario)!.swarm === true &&
  alike.record.violations.length > 0 &&
  findingOf(alike) === undefined;

/** Lists the new failures before the known ones. Returns none if it is interrupted. */
export async function triageUnstored(
  failures: readonly Alike[],
  parts: Parts,
): Promise<DistinctFailure[]> {
  const lines = new Map<string, DistinctFailure>();
  for (const alike of failures) {
    const shrunk = parts.shrinks && isWorthShrinking(alike, parts) && (await shrink(alike, parts));
    if (parts.interrupted.aborted) return [];
    const line = lineOf(alike, shrunk || null, parts);
    // A known finding can violate several properties.
    const same = lines.get(line.id);
    lines.set(line.id, same === undefined ? line : combined(same, line));
  }
  return [...lines.values()].sort((a, b) => b.status.localeCompare(a.status) || b.seeds - a.seeds);
}

async function shrink(
  { scenario, plan, record, signature, start }: Alike,
  { workers, scenarios, time, interrupted, kafka, onWarning }: Parts,
): Promise<Shrunk | null> {
  if (time.leftMs <= 0) return null;
  const runner: TrialRunner = {
    count: workers.count,
    run: (request) => workers.run({ ...request, kafka }),
  };
  const subject = { scenario: scenarios.get(scenario)!.file, seed: record.seed, plan, bug: null };
  const limits = {
    runs: mostRuns,
    wallMs: Infinity,
    time,
    interrupted,
    passes: apachePasses,
    confirmsOnce: true,
  };
  const known = start && { ...start, signature, plan, record, sent: [] };
  const progress = shrinkingLine();
  try {
    const shrunk = await time.bound(
      workers,
      shrinkFailure(runner, subject, limits, progress.tell, known),
    );
    return shrunk?.isConfirmed ? shrunk : null;
  } catch (error) {
    if (!interrupted.aborted && time.leftMs > 0)
      onWarning(`could not shrink ${scenario} seed ${record.seed}: ${(error as Error).message}`);
    return null;
  } finally {
    progress.clear();
  }
}

function lineOf(alike: Alike, shrunk: Shrunk | null, parts: Parts): DistinctFailure {
  const { scenario, signature, record, seeds, first } = alike;
  const folder = runFolder(parts.directory, scenario, record.seed, null);
  const problem =
    shrunk && writeAside(folder, { [smallestName]: planText(shrunk.plan, shrunk.record.digest) });
  if (problem) parts.onWarning(`could not save the plan: ${problem}`);
  const smallest = problem ? null : shrunk;
  const { plan } = smallest ?? alike;
  const finding = findingOf(alike);
  const again = reproduceCommand(
    parts.scenarios.get(scenario)!.asked,
    record.seed,
    smallest && join(folder, smallestName),
    parts.outputDir,
    parts.bug,
    parts.kafka,
  );
  return {
    id: finding ?? idOf(signature, scenario),
    status: finding === undefined ? 'new' : 'known',
    scenario,
    ...signature,
    story: smallest && storyOf(plan),
    seeds: seeds.length,
    first,
    faults: plan.faults.length,
    records: scriptedRecordsOf(plan),
    since: parts.commit,
    reproduce: strictIf(record.strict && !impliesStrict(parts.bug), again),
  };
}
