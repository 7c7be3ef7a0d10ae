/** The worker's side of an audit: runs one plan to its end. */
import { microsToMs } from '../../base/time.ts';
import type { Plan } from '../../kafka-suite/config/plan.ts';
import type { ScenarioInput } from '../../kafka-suite/config/scenario.ts';
import { scenario } from '../../kafka-suite/config/validate.ts';
import type { RunRecord } from '../../kafka-suite/run/result.ts';
import type { TrialOutcome } from '../../kafka-suite/run/trial.ts';
import { sentIn } from '../../kafka-suite/search/shrink/sent.ts';
import { timedTrial, type Watch } from './timed-trial.ts';

/** The scenario has only a name and what to check. The plan has the configuration. */
export interface AuditJob {
  readonly scenario: ScenarioInput;
  readonly plan: Plan;
}

export interface AuditTrial {
  readonly record: RunRecord;
  readonly chaosAtMs: number;
  /** The records that were sent, for the shrinker. */
  readonly sent: readonly unknown[];
}

export async function auditJob(
  { scenario: input, plan }: AuditJob,
  watch?: Watch,
): Promise<AuditTrial> {
  const { record, outcome } = await timedTrial(scenario(input), plan.seed, { plan, watch });
  return { record, chaosAtMs: microsToMs(outcome.chaosUs), sent: sentIn(outcome as TrialOutcome) };
}
