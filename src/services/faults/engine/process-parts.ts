/** What the code that injects a fault at a request or file operation needs from one process. */

import type { Micros } from '../../../base/ids.ts';
import type { Supervisor } from '../../../harness/faults/controls/supervisor.ts';
import type { Machine } from '../../../sim/machine.ts';
import type { Warnings } from '../../findings/warnings.ts';
import type { RejectedSend, ServiceProcess } from '../../observed/processes.ts';
import type { EffectAction } from '../actions.ts';
import type { ArmedFault } from './armed.ts';
import type { FaultPoints } from './fault-points.ts';

export interface ProcessParts {
  readonly points: FaultPoints;
  readonly supervisor: Supervisor;
  readonly machine: Machine;
  readonly watched: ServiceProcess;
  /** The real path of the service's entry file. */
  readonly entry: string;
  readonly sourceRoot: string | null;
  /** Returns the machines of all instances of this process's service. */
  instances(): Machine[];
  isFinalStop(): boolean;
  /** Whether the trial distinguishes a service's requests by the source lines that make them. */
  readonly findsPoints: boolean;
  readonly warnings: Warnings;
  /**
   * Whether the process has acknowledged the input that it was handling at `sinceUs`, by an offset
   * commit or a 2xx response.
   */
  hasPromised(sinceUs: Micros): boolean;
  /** Records a send that a fault rejected before it reached the broker. */
  onRejected(send: RejectedSend): void;
  now(): Micros;
}

/** A fault that must be injected at the request or file operation that is now being made. */
export interface Due {
  readonly armed: ArmedFault;
  readonly action: EffectAction;
  readonly forMs: number;
  /**
   * Marks the start of the fault, and schedules its end. The fault is recorded as `kind`, for
   * failure timelines and for the checks that tolerate its consequences.
   */
  begin(kind?: string, machine?: Machine, forMs?: number): void;
}

export function kill(parts: ProcessParts, { armed, begin }: Due, losesPower = false): void {
  const { machine, supervisor } = parts;
  begin(losesPower ? 'power-loss' : 'crash');
  supervisor.hold(machine);
  armed.atEnd.push(() => supervisor.release(machine));
  if (losesPower) machine.powerLoss();
  else machine.crash();
}
