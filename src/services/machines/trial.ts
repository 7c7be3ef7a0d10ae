/** What the system of a trial gives to the code that runs its services. */

import type { Supervisor } from '../../harness/faults/controls/supervisor.ts';
import type { BaseFault } from '../../harness/faults/fields.ts';
import type { ProcessHistory } from '../../harness/run/process-history.ts';
import type { TrialContext } from '../../harness/system.ts';
import type { FileSystem } from '../../host/disk.ts';
import type { Host } from '../../host/host.ts';
import type { NodeProgramOptions } from '../../node-runtime/node-program.ts';
import type { CodeCounts } from '../../node-runtime/source/counters.ts';
import type { CommandRunner, RunningCommand } from '../commands/runner.ts';
import type { HasMachines } from '../context/machines.ts';
import type { ServerRunner } from '../context/real-server.ts';
import type { OpenOperation, ProcessTrial, Told } from '../declared/process-trial.ts';
import type { HostSubscriber } from '../effects/intercept.ts';
import type { FaultPoints } from '../faults/engine/fault-points.ts';
import type { CommitDelay } from '../observed/disturbance.ts';
import type { ServiceProcess } from '../observed/processes.ts';
import type { Protocol } from '../observed/protocol.ts';

export interface ServiceTrial
  extends Pick<TrialContext, 'world' | 'plan' | 'times' | 'runUntil' | 'runWhile'> {
  readonly scenario: HasMachines &
    Record<'load' | 'expect', readonly unknown[]> & {
      readonly acceptGaps?: readonly string[] | undefined;
      readonly sharedFiles?: boolean | undefined;
      readonly snapshots?: boolean | undefined;
      readonly fileSystem?: FileSystem | undefined;
    };
  readonly faultContext: {
    readonly supervisor: Supervisor;
    readonly faultPoints: FaultPoints;
    readonly commitLosses: Set<{ readonly machine: string; left: number }>;
    readonly commitDelays: Set<CommitDelay>;
    /** The `warmRestart` of each running dependency that has one. */
    readonly warmRestarts?: Map<string, () => () => void>;
  };
  readonly history: { readonly processes: ProcessHistory };
  /** The faults of a built-in kind that the plan has for an instance. */
  plannedFor(machine: string, kind: string): readonly BaseFault[];
  /** Null unless a machine has a `command`. */
  readonly commands: CommandRunner | null;
  readonly servers: ServerRunner | undefined;
  readonly findsPoints: boolean;
  readonly findsCallSites: boolean;
  readonly codeCounts: CodeCounts | undefined;
}

/** What the system adds to each process of a service. */
export interface Surroundings extends Pick<ProcessTrial, 'brokers' | 'finished'> {
  readonly Process: new (...values: ConstructorParameters<typeof ServiceProcess>) => ServiceProcess;
  programOptions(): Promise<
    Pick<NodeProgramOptions, 'defaultEnv' | 'provide' | 'addons' | 'onKeyDerived'>
  >;
  /** The variables through which a real process finds the system. */
  readonly commandEnv: Readonly<Record<string, string>>;
  /** Translates the addresses that the system sends to a real process. */
  advertise(localOf: NonNullable<RunningCommand['localOf']>): HostSubscriber;
  /** Injects faults between the process and the network. */
  proxy(host: Host): HostSubscriber;
  /** For a machine that is no dependency with a protocol of its own. */
  protocolOf(machine: string): Protocol;
  operation(machine: string, kind: string, about: Told): OpenOperation;
  onResponse(machine: string): void;
  onExit(machine: string, code: number, reason: string): void;
  /** Also called when the process is killed. */
  onEnd(machine: string): void;
}
