/** Starts a real cluster for a test, on free local ports. */
export type { Condition } from './live/condition.ts';
export type { LiveFaultInput as Fault } from './live/faults/registry.ts';
export type { FaultReport } from './live/injections.ts';
export type { ClusterState } from './live/state.ts';
export {
  type Cluster,
  cluster,
  type InjectedFault,
} from './live/test-cluster/cluster.ts';
export type { ClusterOptions } from './live/test-cluster/options.ts';
