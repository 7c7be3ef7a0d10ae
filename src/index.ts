/** Defines scenarios and runs them from code. */
export { sometimes } from './base/mark.ts';
export { type Property, property } from './harness/check/property.ts';
export { type FaultKind, faultKind } from './harness/faults/kind.ts';
export type { TrialResult, Verdict, ViolationReport } from './harness/run/result.ts';
export type { TrialOutcome } from './harness/run/trial.ts';
export type { Plan } from './kafka-suite/config/plan.ts';
export {
  InvalidInputError,
  type Scenario,
  type ScenarioInput,
  scenario,
} from './kafka-suite/config/scenario.ts';
export type { FaultContext } from './kafka-suite/faults/arena.ts';
export type { Fault, FaultKindName } from './kafka-suite/faults/registry.ts';
export {
  type Flow,
  type FlowDestination,
  type FlowEnd,
  type FlowRecord,
  flow,
  type HttpCall,
} from './kafka-suite/services/flow/flow.ts';
export type { LoadContext, LoadRecord } from './kafka-suite/services/load/load.ts';
export type { OwnProgram } from './kafka-suite/services/own-machines.ts';
export type { OpenOperation, ProcessTrial } from './kafka-suite/services/process-trial.ts';
export type { Warning } from './kafka-suite/services/warnings.ts';
export { explain, type HuntOptions, hunt, type TrialInput, trial } from './sweep/library.ts';
export { readPlan } from './sweep/results/read-plan.ts';
