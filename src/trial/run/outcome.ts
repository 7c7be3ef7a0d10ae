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
  /** The places in the services' code where `ordeal explore` could inject a fault. */
  readonly survey?: Survey;
  /** For each violated `flow()`, the ids of all records that fail in the same way. */
  readonly flowFailures?: ReadonlyMap<string, FlowFailure>;
  /** For each `handled()`, how many inputs were taken, and how many caused a write. */
  readonly handled?: readonly HandledSummary[];
  /** The recorded responses of each real database server, by machine. */
  readonly responses?: Readonly<Record<string, Responses>>;
  /** The last log lines of each Apache Kafka node, by machine. */
  readonly nodeLogs?: ReadonlyMap<string, readonly string[]>;
}
