/** Shrinks one failure: its trial, then smaller ones, then the smallest twice, to be sure of it. */

import type { BasePlan } from '../../harness/scenario/plan.ts';
import type { Failing } from '../../harness/search/shrink/attempts.ts';
import { shrink } from '../../harness/search/shrink/shrink.ts';
import type { RunRecord } from '../../kafka-suite/run/result.ts';
import { breaks, type Signature } from '../../kafka-suite/search/shrink/signature.ts';
import { searchRulesOf } from '../systems.ts';
import type { Crew } from '../workers/workers.ts';
import type { Examined, Subject } from './attempt.ts';
import { type Limits, WorkerAttempts } from './attempts.ts';

export interface Shrunk {
  readonly signature: Signature;
  /** As it failed at first. */
  readonly before: { readonly plan: BasePlan; readonly records: number };
  readonly plan: BasePlan;
  /** Of the smallest plan, run to its end. */
  readonly record: RunRecord;
  /** Whether that put the property at risk, by its mark. */
  readonly atRisk: boolean;
  /** Rare branches of the cluster's code that it came through until the property broke. */
  readonly marks: readonly string[];
  readonly runs: number;
  readonly wallMs: number;
  /** Runs or time were over before nothing more could be left out. */
  readonly cut: boolean;
}

/** Is told what is looked at, after each run. */
export type OnShrink = (about: string, runs: number, best: BasePlan) => void;

/**
 * Null where the trial breaks nothing. Throws a UsageError for a plan that does not fit, and the
 * reason of `limits.interrupted`.
 */
export async function shrinkFailure(
  workers: Crew,
  subject: Subject,
  limits: Limits,
  onRun: OnShrink = () => {},
): Promise<Shrunk | null> {
  const begun = performance.now();
  const first = await workers.ask(0, 'examine', { ...subject, locates: false, counts: false });
  const { signature, survives, sent } = first;
  if (signature === null) return null;
  let now = { about: '', best: first.plan };
  const attempts = new WorkerAttempts(
    workers,
    { ...subject, signature, survives },
    limits,
    (runs) => onRun(now.about, runs, now.best),
  );
  const failing: Failing = { plan: first.plan, result: first.record, sent, ...first.timing };
  const smallest = await shrink(
    searchRulesOf(first.plan).shrinkPasses,
    failing,
    attempts,
    (about, { plan }) => {
      now = { about, best: plan };
    },
  );
  limits.interrupted.throwIfAborted();
  const last = { ...subject, plan: smallest.plan };
  const { record, atRisk } = await proven(workers, last, signature);
  const { marks } = await workers.ask(0, 'examine', {
    ...last,
    locates: false,
    until: signature.property,
  });
  return {
    signature,
    before: { plan: first.plan, records: sent.length },
    plan: smallest.plan,
    record,
    atRisk: atRisk.includes(signature.property),
    marks,
    runs: attempts.runs,
    wallMs: performance.now() - begun,
    cut: attempts.isOver,
  };
}

/** Runs it twice to its end: the same must come of it both times, and the same must break. */
async function proven(workers: Crew, subject: Subject, signature: Signature): Promise<Examined> {
  const last = workers.count - 1;
  const both = [workers.ask(0, 'examine', subject)];
  if (last > 0) both.push(workers.ask(last, 'examine', subject));
  else both.push(both[0]!.then(() => workers.ask(0, 'examine', subject)));
  const [one, other] = await Promise.all(both);
  const { record } = one!;
  if (record.digest !== other!.record.digest)
    throw new Error(
      `the smallest plan is not deterministic: digest ${record.digest}, then ` +
        `${other!.record.digest}`,
    );
  if (!breaks(record, signature))
    throw new Error('the smallest plan violates a different property');
  return one!;
}
