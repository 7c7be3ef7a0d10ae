/** The flags of `ordeal run`, checked and with their defaults. */

import { type Budget, parseBudget } from '../budget.ts';
import { UsageError } from '../exit.ts';
import { chosenReporters, type OutputOf } from '../results/reports.ts';
import { parseCount, parseShard, type SeedFlags, type Shard, seedsOf } from '../seeds.ts';
import type { Keeps } from '../trial/request.ts';
import { workersOf } from '../workers/with-workers.ts';

/** What decides which trials a sweep has: the same when it is resumed. */
export interface SelectionFlags extends SeedFlags {
  readonly shard?: string;
  readonly lastFailed?: boolean;
  readonly verify?: boolean;
  readonly coverage?: boolean;
  readonly kafka?: string;
  readonly bug?: string;
  readonly strict?: boolean;
  readonly complete?: boolean;
}

export interface RunFlags extends SelectionFlags {
  readonly workers?: string;
  readonly builtIn?: boolean;
  readonly bail?: string;
  /** Set by a bare run, not by a flag. */
  readonly bailsEach?: boolean;
  readonly budget?: string;
  readonly resume?: boolean;
  readonly watch?: boolean;
  readonly keep?: string;
  readonly shrink?: boolean;
  readonly reporter?: readonly string[];
  readonly outputDir?: string;
  readonly queue?: string;
}

export interface Settings {
  readonly reporters: readonly OutputOf[];
  /** Null where only the budget ends the sweep: then 1, 2, 3 and so on. */
  readonly seeds: readonly string[] | null;
  /** They were named one by one or as a range, not counted. */
  readonly namesSeeds: boolean;
  /** No flag chooses the seeds, so a scenario with services gets ten. */
  readonly hasDefaultSeeds: boolean;
  readonly shard: Shard | null;
  readonly workers: number;
  /** `--workers` was given. */
  readonly namesWorkers: boolean;
  /** The folder of `--kafka`. */
  readonly kafka: string | undefined;
  readonly bug: string | null;
  readonly strict: boolean;
  readonly complete: boolean | undefined;
  readonly bail: number;
  /** A scenario gets no further seed if its first trials are all inconclusive. */
  readonly bailsEach: boolean;
  readonly budget: Budget;
  readonly directory: string;
  /** As the user gave it. */
  readonly outputDir: string | null;
  readonly keeps: Keeps;
  readonly shrinks: boolean;
  readonly verifies: boolean;
  readonly counts: boolean;
  readonly isLastFailed: boolean;
  /** Where trials are handed out to other machines; null: they run here. */
  readonly queue: string | null;
}

const kept = ['all', 'failed', 'none'] as const;

/** Throws a UsageError. */
export function settingsOf(flags: RunFlags): Settings {
  const { bail, budget, keep = 'failed', outputDir, reporter, shard, workers } = flags;
  const names: readonly string[] = kept;
  if (!names.includes(keep))
    throw new UsageError(`--keep: "${keep}" is not one of ${kept.join(', ')}`);
  if (flags.queue !== undefined && flags.verify === true)
    throw new UsageError('--verify cannot be combined with --queue: use one of them');
  const isBounded = [flags.seed, flags.seeds, flags.runs].some((one) => one !== undefined);
  const hasDefaultSeeds = !isBounded && budget === undefined;
  return {
    reporters: chosenReporters(reporter ?? ['default']),
    seeds: budget !== undefined && !isBounded ? null : seedsOf(flags),
    namesSeeds: flags.seed !== undefined || flags.seeds !== undefined,
    hasDefaultSeeds,
    shard: shard === undefined ? null : parseShard(shard),
    workers: workersOf(workers),
    kafka: flags.kafka,
    bug: flags.bug ?? null,
    strict: flags.strict === true,
    complete: flags.complete,
    namesWorkers: workers !== undefined,
    bail: bail === undefined ? Number.POSITIVE_INFINITY : parseCount(bail, '--bail'),
    bailsEach: flags.bailsEach ?? (hasDefaultSeeds && (bail ?? shard) === undefined),
    budget: budget === undefined ? unbounded : parseBudget(budget),
    directory: outputDir ?? 'reports',
    outputDir: outputDir ?? null,
    keeps: keep as Keeps,
    shrinks: flags.shrink !== false,
    verifies: flags.verify === true,
    counts: flags.coverage === true,
    isLastFailed: flags.lastFailed === true,
    queue: flags.queue ?? null,
  };
}

const unbounded: Budget = { trials: Number.POSITIVE_INFINITY, wallMs: Number.POSITIVE_INFINITY };
