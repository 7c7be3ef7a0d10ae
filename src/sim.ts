/**
 * The simulator (machines, network, disks, virtual time) and the programs that run on it: Node
 * programs and Kafka nodes.
 */

export type { Host, Program, RunningProgram } from './host/host.ts';
export { kafkaNode } from './kafka/broker/node.ts';
export { defaultNodeSettings, type NodeConfig, type NodeSettings } from './kafka/config.ts';
export { type NodeProgramOptions, nodeProgram } from './node-runtime/node-program.ts';
export type { CodeProbe, Crash, SourceSite } from './node-runtime/probe/probe.ts';
export { EscapeError, installGuard } from './sim/guard.ts';
export type { Machine, MachineOptions } from './sim/machine.ts';
export { World, type WorldOptions } from './sim/world.ts';
