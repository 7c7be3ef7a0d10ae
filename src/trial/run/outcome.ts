/** What a trial of a Kafka scenario returns. */

import type { BaseOutcome } from '../../harness/run/execute.ts';
import type { HandledSummary } from '../../kafka-services/handled/check.ts';
import type { TrialHistory } from '../../kafka-services/history.ts';
import type { Responses } from '../../services/context/recording.ts';
import type { Survey } from '../../services/explore/experiments.ts';
import type { FlowFailure } from '../../services/findings/findings.ts';
import type { Plan } from '../scenario/plan.ts';
import type { TrialResult } from './result.ts';

/** The result of a trial, with its plan and history. */
export interface TrialOutcome extends BaseOutcome {
  readonly result: TrialResult;
  readonly plan: Plan;
  readonly history: TrialHistory;
  /** The fault points that were reached, in a trial of an exploration. */
  readonly survey?: Survey;
  /** For each violation of a flow, all ids that fail in that way. */
  readonly flowFailures?: ReadonlyMap<string, FlowFailure>;
  /** What each `handled` check has seen. */
  readonly handled?: readonly HandledSummary[];
  /** By machine, what its server responded in lock-step. */
  readonly responses?: Readonly<Record<string, Responses>>;
  /** By machine, the last output of its node of Apache Kafka. */
  readonly nodeLogs?: ReadonlyMap<string, readonly string[]>;
}
