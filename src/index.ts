/** Defines scenarios and runs them from code. */
export { sometimes } from './base/mark.ts';
export type { RequestContext, SetUp } from './dependencies/http/load.ts';
export type { HttpRequest } from './dependencies/http/message.ts';
export type { Excuse } from './harness/check/excuse.ts';
export type { Anomalies, Exercised } from './harness/check/ledger.ts';
export type {
  SystemDefinition,
  SystemEvent,
  SystemInstance,
  SystemTrial,
} from './harness/custom/definition.ts';
export type { SystemScenario, SystemScenarioInput } from './harness/custom/schemas.ts';
export { system } from './harness/custom/system.ts';
export type { Verdict } from './harness/run/result.ts';
export { InvalidInputError } from './harness/scenario/input-error.ts';
export type { FaultContext } from './kafka-services/faults/context.ts';
export { type Handled, handled } from './kafka-services/handled/declare.ts';
export type { LoadContext, LoadRecord } from './kafka-services/load/load.ts';
export {
  type Aggregate,
  aggregate,
  type Expectation,
  type Join,
  join,
  type Latest,
  latest,
} from './kafka-services/results/declare.ts';
export { activityKindNames, groupActivityNames } from './kafka-suite/activities/registry.ts';
export { type Property, property } from './kafka-suite/checks/property.ts';
export type {
  Dependency,
  DependencyTrial,
  DependencyWrite,
  RunningDependency,
} from './services/context/dependency.ts';
export type { EndSource } from './services/context/end.ts';
export type { OwnProgram } from './services/context/machines.ts';
export type { HttpCall, HttpResponse, StubResponse } from './services/declared/calls.ts';
export type { RealMachine } from './services/declared/command-fields.ts';
export type { Flow, FlowDestination, FlowEnd, FlowRecord } from './services/declared/flow.ts';
export { flow } from './services/declared/flow.ts';
export type { OpenOperation, ProcessTrial } from './services/declared/process-trial.ts';
export type { Warning } from './services/findings/warnings.ts';
export type { RowContext } from './services/load/rows.ts';
export { type DependencyTrialOverrides, mockDependencyTrial } from './services/mock-trial.ts';
export type { Entry } from './services/observed/entry.ts';
export type { Protocol } from './services/observed/protocol.ts';
export {
  type Explained,
  type ExplainOptions,
  explain,
  type HuntOptions,
  hunt,
  type RunOptions,
  run,
  type ShrinkOptions,
  shrink,
  type TrialInput,
  trial,
} from './sweep/library.ts';
export { readPlan } from './sweep/results/read-plan.ts';
export { type AnyOutcome, scenario } from './sweep/systems.ts';
export { type FaultKind, faultKind } from './trial/faults/custom-kind.ts';
export type { Fault, FaultKindName } from './trial/faults/registry.ts';
export {
  faultKindNames,
  generatedKindNames as randomFaultKindNames,
} from './trial/faults/registry.ts';
export type { TrialOutcome } from './trial/run/outcome.ts';
export type { TrialResult, ViolationReport } from './trial/run/result.ts';
export type { ServiceScenarioInput } from './trial/scenario/no-cluster.ts';
export type { Plan } from './trial/scenario/plan.ts';
export type { Scenario, ScenarioInput } from './trial/scenario/scenario.ts';
