/** Shrinks the plan that broke a guarantee. The audited configuration stays as it is. */
import { microsToMs } from '../base/time.ts';
import {
  type Attempts,
  each,
  type Failing,
  type NamedPass,
  type Pass,
} from '../harness/search/shrink/attempts.ts';
import { cutAtFailure } from '../harness/search/shrink/cut.ts';
import { shrink } from '../harness/search/shrink/shrink.ts';
import { timesOf } from '../harness/search/shrink/times.ts';
import type { Plan } from '../trial/scenario/plan.ts';
import { fewerRecords } from '../trial/search/shrink/records.ts';
import { findingOf, type Guarantee } from './guarantees.ts';
import type { AuditJob, Runner } from './runner.ts';
import { tookEffect } from './trials.ts';

/** The plans start with at most a few faults. `ordeal shrink` can take one further. */
const mostRuns = 8;

/** The first fault is the one that the cell is about, so it stays. */
const fewerFaults = each<Plan>(({ faults }) =>
  faults
    .slice(1)
    .toReversed()
    .map((fault) => (plan: Plan) => [
      { ...plan, faults: plan.faults.filter((one) => one !== fault) },
    ]),
);

const passes: readonly NamedPass[] = [
  { about: 'faults', pass: fewerFaults as unknown as Pass },
  { about: 'time', pass: cutAtFailure },
  { about: 'time', pass: each(timesOf) },
  { about: 'records', pass: fewerRecords as unknown as Pass },
];

/** `job` must break the guarantee. */
export async function shrinkBreach(
  runner: Runner,
  { scenario, plan }: AuditJob,
  guarantee: Guarantee,
): Promise<Plan> {
  const failing = async (candidate: Plan): Promise<Failing<Plan> | null> => {
    const { record, chaosUs, sent } = await runner.run({ scenario, plan: candidate });
    const chaosAtMs = microsToMs(chaosUs);
    const finding = findingOf(record, guarantee);
    if (finding === null || (candidate !== plan && !tookEffect(record))) return null;
    return {
      plan: candidate,
      result: record,
      sent,
      chaosAtMs,
      brokeAtMs: Math.ceil(finding.atMs - chaosAtMs),
    };
  };
  let runs = 0;
  const attempts: Attempts = {
    async first(candidates) {
      for (const candidate of candidates) {
        const found = runs++ < mostRuns ? await failing(candidate as Plan) : null;
        if (found !== null) return found;
      }
      return null;
    },
  };
  return (await shrink(passes, (await failing(plan))!, attempts)).plan as Plan;
}
