/**
 * A machine within this process: a folder for its disk, and at most one program at a time on a real
 * host, which can be crashed, frozen and asked to stop as a process of its own can. What
 * `sim/machine.ts` is to the simulation.
 */
import type { Host, LogLevel, Program, RunningProgram } from '../host/host.ts';
import { behind, Gate } from './gate.ts';
import { realHost } from './host.ts';

export interface RealMachineOptions {
  readonly name: string;
  /** Folder that is its disk. */
  readonly directory: string;
  /** Whether its data must outlive a loss of power. */
  readonly syncs: boolean;
  readonly log: (level: LogLevel, message: string, peer?: string) => void;
  /** The program has ended itself; a crash is not told. */
  readonly onExit: (code: number, reason: string) => void;
}

interface Process {
  readonly gate: Gate;
  readonly host: Host;
  readonly running: RunningProgram;
}

export class RealMachine {
  readonly #options: RealMachineOptions;
  #process: Process | null = null;
  #isPaused = false;

  constructor(options: RealMachineOptions) {
    this.#options = options;
  }

  get state(): 'running' | 'paused' | 'dead' {
    if (this.#process === null) return 'dead';
    return this.#isPaused ? 'paused' : 'running';
  }

  start(program: Program): void {
    const { name, directory, syncs, log, onExit } = this.#options;
    const gate = new Gate();
    let hasEnded = false;
    const real = realHost({
      machine: name,
      directory,
      syncs,
      log,
      onExit: (code, reason) => {
        hasEnded = true;
        gate.shut();
        if (this.#process?.gate === gate) this.#process = null;
        // In a turn of its own: the program is still within the call.
        if (!this.#crashing) setImmediate(() => onExit(code, reason));
      },
    });
    const host = behind(gate, real);
    this.#isPaused = false;
    const running = program(host);
    if (!hasEnded) this.#process = { gate, host: real, running };
  }

  #crashing = false;

  /** Its connections are reset, and nothing of it runs after this event. */
  crash(): void {
    this.#crashing = true;
    this.#process?.host.exit(137, 'crashed');
    this.#crashing = false;
  }

  pause(): void {
    this.#isPaused = true;
    this.#process?.gate.freeze();
  }

  resume(): void {
    this.#isPaused = false;
    this.#process?.gate.thaw();
  }

  /**
   * Asks for a clean shutdown; `onExit` tells when it is done. A frozen program hears of it late.
   */
  stop(): void {
    const process = this.#process;
    process?.gate.enter(() => process.running.stop());
  }
}
