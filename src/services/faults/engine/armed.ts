/** A fault that waits for an effect of a service, from its `atMs` on. */

import type { Micros } from '../../../base/ids.ts';
import type { ActiveFault, Injection } from '../../../harness/faults/kind.ts';
import { type EffectAction, infoOf } from '../actions.ts';

export type Announce = Injection<unknown>['announce'];

export class ArmedFault {
  readonly machines = new Set<string>();
  readonly announcers = new Map<string, Announce>();
  readonly atEnd: (() => void)[] = [];
  readonly forMs: number | undefined;
  action: EffectAction;
  operation: string;
  /** The index of the error to inject, among the usual errors of the protocol. */
  variant = 0;
  hits = 0;
  /** The machine on which it has acted. */
  actedOn: string | null = null;
  actedUs: Micros = -1;
  /** When the fault first acted. `actedUs` moves on when a pair kills or stops the process. */
  beganUs?: Micros;
  isOver = false;

  constructor(action: EffectAction, operation: string, forMs: number | undefined) {
    this.action = action;
    this.operation = operation;
    this.forMs = forMs;
  }

  /** Whether the fault is injected again each time its effect occurs, until the fault ends. */
  get repeats(): boolean {
    return infoOf(this.action).repeats === true;
  }

  /** Called once for each target machine. */
  on(machine: string, announce: Announce): ActiveFault {
    this.announcers.set(machine, announce);
    this.machines.add(machine);
    return {
      end: () => this.end(),
      effect: () => ({ [this.action]: Number(this.actedOn === machine) }),
    };
  }

  end(): void {
    this.isOver = true;
    for (const undo of this.atEnd.splice(0)) undo();
  }
}
