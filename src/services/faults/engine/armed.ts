/**
 * An "armed" fault: from its `atMs` on, it waits for a service to make a certain request or file
 * operation, and is injected there.
 */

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
  /** The machine on which the fault was injected; null until then. */
  actedOn: string | null = null;
  actedUs: Micros = -1;
  /**
   * When the fault was first injected. It differs from `actedUs` for an action of two faults, where
   * `actedUs` becomes the time of the later crash or SIGTERM.
   */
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

  /** Adds `machine` to the fault's targets, and returns the handle of the fault on that machine. */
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
