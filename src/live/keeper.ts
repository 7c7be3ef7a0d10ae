/**
 * Keeps the machines of a live cluster running, as an init system does: a process that ended by
 * itself is started again after a moment, unless a fault holds the machine down. Of overlapping
 * faults only the last to end sets a machine free.
 */
import { HoldCounts } from '../harness/faults/controls/hold-counts.ts';
import type { LiveMachine } from './machines/machine.ts';

const restartDelayMs = 1_000;

export class Keeper {
  readonly #held = new HoldCounts<LiveMachine>();
  readonly #paused = new HoldCounts<LiveMachine>();
  readonly #onStart: (machine: LiveMachine) => void;
  readonly #retired = new Set<LiveMachine>();
  #isOver = false;

  constructor(onStart: (machine: LiveMachine) => void) {
    this.#onStart = onStart;
  }

  start(machine: LiveMachine): void {
    if (this.#isOver || this.#held.isHeld(machine) || machine.state !== 'dead') return;
    if (this.#retired.has(machine)) return;
    this.#onStart(machine);
    machine.start();
    if (this.#paused.isHeld(machine)) machine.pause();
  }

  /** Its process has ended. */
  ended(machine: LiveMachine, wasAsked: boolean): void {
    if (wasAsked) this.start(machine);
    else setTimeout(() => this.start(machine), restartDelayMs).unref();
  }

  hold(machine: LiveMachine): void {
    this.#held.add(machine);
  }

  release(machine: LiveMachine): void {
    if (this.#held.remove(machine)) this.start(machine);
  }

  pause(machine: LiveMachine): void {
    this.#paused.add(machine);
    machine.pause();
  }

  resume(machine: LiveMachine): void {
    if (this.#paused.remove(machine)) machine.resume();
  }

  /** The machine is never started again. */
  retire(machine: LiveMachine): void {
    this.#retired.add(machine);
  }

  /** From now on nothing is started. */
  end(): void {
    this.#isOver = true;
  }
}
