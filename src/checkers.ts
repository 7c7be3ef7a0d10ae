/** Types and evidence helpers for custom checkers and invariants. */
export type {
  Case,
  Checker,
  Finding,
  Invariant,
  OwnJudging,
  Proof,
  Report,
  Violation,
} from './trial/checkers/contract.ts';
export {
  type Evidence,
  operationEvidence,
  readEvidence,
  recordEvidence,
  reportEvidence,
  seenEvidence as eventEvidence,
  seenEvidence,
  sendEvidence,
} from './trial/checkers/evidence.ts';
export type { History, OwnRecord, Poll, Send } from './trial/history/history.ts';
export type {
  AdminEvent,
  AssignmentEvent,
  CommitEvent,
  DeliveryEvent,
  HttpEvent,
  MembershipEvent,
  ObservedEvent,
  ObservedHistory,
  ProcessEvent,
  ProduceEvent,
  TransactionEvent,
} from './trial/history/observed.ts';
export type { Operation } from './trial/history/operations.ts';
export type { ProcessEnd, ProcessReport } from './trial/history/processes.ts';
export type { Seen as ClusterEvent, Seen } from './trial/history/seen.ts';
export { type Property, property } from './trial/properties/property.ts';
