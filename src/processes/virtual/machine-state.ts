/** Keeps one supervisor in step with the faults of its machine's disk and threads, and with its watch for busy loops. */

import type { Micros } from '../../base/ids.ts';
import type { Host } from '../../host/host.ts';
import type { LoopWatch } from '../../services/commands/loops.ts';
import type { Kernel } from '../../sim/kernel.ts';
import type { Machine, ThreadStalls } from '../../sim/machine.ts';
import type { RealDisk } from '../disk/real-disk.ts';
import type { Message, Send } from './link.ts';

const mostQuietUs = 1_000_000;

export class MachineState {
  readonly #host: Host;
  readonly #machine: Machine;
  readonly #disk: RealDisk;
  readonly #kernel: Kernel;
  readonly #loops: () => LoopWatch | undefined;
  #cpuLimitUs = 0;
  #diskMode = 0;
  #stalls: ThreadStalls | undefined;

  constructor(
    host: Host,
    machine: Machine,
    disk: RealDisk,
    kernel: Kernel,
    loops: () => LoopWatch | undefined,
  ) {
    this.#loops = loops;
    this.#kernel = kernel;
    this.#host = host;
    this.#machine = machine;
    this.#disk = disk;
  }

  /** For how long the simulation has no other event, so that no input and no fault can come. */
  get quietUs(): Micros {
    const quietUs = Math.floor(this.#kernel.quietUntilUs - this.#machine.localNow);
    return Math.max(0, Math.min(quietUs, mostQuietUs));
  }

  /** `nowUs` is by the supervisor's clock. */
  beforeRun(send: Send, nowUs: Micros): void {
    if (this.#disk.mode !== this.#diskMode) send('disk', 0, this.#disk.mode);
    this.#diskMode = this.#disk.mode;
    const cpuLimitUs = this.#loops()?.cpuLimitUs ?? 0;
    if (cpuLimitUs !== this.#cpuLimitUs) send('cpu_limit', 0, cpuLimitUs);
    this.#cpuLimitUs = cpuLimitUs;
    const stalls = this.#machine.threadStalls.at(-1);
    if (stalls === this.#stalls) return;
    this.#stalls = stalls;
    // The layout is that of `Stalls` in native/supervisor.h. Zeros end the fault.
    const bytes = Buffer.alloc(40);
    if (stalls !== undefined) {
      bytes.writeBigInt64LE(1000n * BigInt(nowUs + stalls.untilUs - this.#machine.localNow), 0);
      bytes.writeBigInt64LE(1000n * BigInt(stalls.longestUs), 8);
      bytes.writeUInt32LE(stalls.oneIn, 16);
      bytes.writeUInt32LE(this.#host.random.stream('stalls').int(2 ** 31), 20);
      bytes.write(stalls.thread, 24, 15);
    }
    send('stall', 0, 0, bytes);
  }

  /** The layout of `activity` is that of `Activity` in native/supervisor.h. */
  onIdle({ bytes: activity }: Message): void {
    if (activity.length === 0) return;
    const microsAt = (at: number): Micros => Number(activity.readBigInt64LE(at)) / 1000;
    this.#loops()?.onActivity(microsAt(0), microsAt(8));
  }

  afterRun(messages: readonly Message[]): void {
    this.#disk.record(messages);
    if (this.#stalls) this.#stalls.count += messages.filter(({ type }) => type === 'stall').length;
  }
}
