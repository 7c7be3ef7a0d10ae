/** Defines scenarios and runs them from code. */
export { sometimes } from './base/mark.ts';
export { explain, type HuntOptions, hunt, type TrialInput, trial } from './sweep/library.ts';
export { readPlan } from './sweep/results/read-plan.ts';
export type { FaultContext } from './trial/arena/arena.ts';
export { type FaultKind, faultKind } from './trial/faults/kind.ts';
export type { Fault, FaultKindName } from './trial/faults/registry.ts';
export type { Plan } from './trial/plan/plan.ts';
export type { OwnProgram } from './trial/processes/own-machines.ts';
export type { OpenOperation, ProcessTrial } from './trial/processes/process-trial.ts';
export { type Property, property } from './trial/properties/property.ts';
export type { TrialResult, Verdict, ViolationReport } from './trial/runner/result.ts';
export type { TrialOutcome } from './trial/runner/trial.ts';
export {
  InvalidInputError,
  type Scenario,
  type ScenarioInput,
  scenario,
} from './trial/scenario/scenario.ts';
export {
  type Flow,
  type FlowDestination,
  type FlowEnd,
  type FlowRecord,
  flow,
  type HttpCall,
} from './trial/services/flow/flow.ts';
export type { LoadContext, LoadRecord } from './trial/services/load/load.ts';
export type { Warning } from './trial/services/warnings.ts';
