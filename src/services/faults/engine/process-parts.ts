/** What a fault at an effect needs to act on one process. */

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
  /** All instances of its service. */
  instances(): Machine[];
  isFinalStop(): boolean;
  /** Whether the trial tells effects apart by their source lines. */
  readonly findsPoints: boolean;
  readonly warnings: Warnings;
  /** Whether the process has committed or accepted the input that it had at `sinceUs`. */
  hasPromised(sinceUs: Micros): boolean;
  /** Records a send that a fault rejected before it reached the broker. */
  onRejected(send: RejectedSend): void;
  now(): Micros;
}

/** A fault that must be injected at the current effect. */
export interface Due {
  readonly armed: ArmedFault;
  readonly action: EffectAction;
  readonly forMs: number;
  /** Starts the fault's duration, and records it for stories and excuses as a fault of `kind`. */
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
