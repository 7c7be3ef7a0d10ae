/** Types and evidence helpers for custom checkers and invariants. */

export type { HttpEvent } from './dependencies/http/events.ts';
export type { ProcessEnd, ProcessReport } from './harness/run/process-history.ts';
export type { TrialHistory as History } from './kafka-services/history.ts';
export type {
  AdminEvent,
  AssignmentEvent,
  CommitEvent,
  DeliveryEvent,
  MembershipEvent,
  ObservedEvent,
  ObservedHistory,
  ProduceEvent,
  TransactionEvent,
} from './kafka-services/observe/observed.ts';
export type { Finding, Invariant, Proof, Report } from './kafka-suite/checks/contract.ts';
export {
  type Evidence,
  eventEvidence,
  operationEvidence,
  readEvidence,
  recordEvidence,
  reportEvidence,
  sendEvidence,
} from './kafka-suite/checks/evidence.ts';
export { type Property, property } from './kafka-suite/checks/property.ts';
export type { OwnRecord, Poll, Send } from './kafka-suite/history/history.ts';
export type { Operation } from './kafka-suite/history/operations.ts';
export type { ClusterEvent } from './kafka-suite/model/seen.ts';
export type { ProcessEvent } from './services/observed/effects.ts';
export type {
  Case,
  Checker,
  OwnChecks,
  Violation,
} from './trial/checks/contract.ts';
