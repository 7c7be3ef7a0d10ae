/** Runs one supervised command in events of its machine, so a paused machine runs nothing. */

import type { Micros } from '../../base/ids.ts';
import type { Host } from '../../host/host.ts';
import type { Timer } from '../../host/timers.ts';
import type { Message, ProgramLink, Send } from './link.ts';
import type { MachineState } from './machine-state.ts';

/** The wall clock has whole milliseconds, so a smaller change is no jump. */
const leastJumpUs = 2_000;

export class Stepper {
  readonly #host: Host;
  readonly #link: ProgramLink;
  readonly #onMessage: (message: Message) => void;
  readonly #isFrozen: () => boolean;
  readonly #startUs: Micros;
  readonly #machine: MachineState | undefined;
  #wallOffsetUs = 0;
  #timer: Timer | undefined;
  /** While the program is `ahead`, what it did waits for the simulation to reach its time. */
  #state: 'idle' | 'due' | 'ahead' | 'closed' = 'idle';

  /** While `isFrozen`, the program does not run, and messages collect in its link. */
  constructor(
    host: Host,
    link: ProgramLink,
    onMessage: (message: Message) => void,
    isFrozen = (): boolean => false,
    machine?: MachineState,
  ) {
    this.#machine = machine;
    this.#isFrozen = isFrozen;
    this.#host = host;
    this.#link = link;
    this.#onMessage = onMessage;
    this.#startUs = host.clock.monotonicUs();
    this.#stepAt(0);
  }

  readonly send: Send = (...message) => {
    if (this.#state !== 'closed') this.#link.send(...message);
    if (this.#state === 'idle') this.#stepAt(0);
  };

  /** Null once the program has ended. */
  get link(): ProgramLink | null {
    return this.#state === 'closed' ? null : this.#link;
  }

  close(): void {
    const last = this.link?.close();
    if (last) this.#machine?.afterRun(last);
    this.#state = 'closed';
    this.#timer?.cancel();
  }

  get #nowUs(): Micros {
    return this.#host.clock.monotonicUs() - this.#startUs;
  }

  /** A negative time means never. */
  #stepAt(timeUs: Micros): void {
    const delayUs = Math.max(0, timeUs - this.#nowUs);
    this.#timer?.cancel();
    this.#state = timeUs >= 0 && delayUs === 0 ? 'due' : 'idle';
    if (timeUs >= 0) this.#timer = this.#host.timers.after(delayUs, this.#step);
  }

  readonly #step = (): void => {
    if (this.#isFrozen()) return;
    const offsetUs = this.#host.clock.wallMs() * 1000 - this.#nowUs;
    if (Math.abs(offsetUs - this.#wallOffsetUs) > leastJumpUs) {
      this.#wallOffsetUs = offsetUs;
      this.#link.send('wall', 0, offsetUs);
    }
    this.#machine?.beforeRun(this.#link.send, this.#nowUs);
    const messages = this.#link.run(this.#nowUs, this.#machine?.quietUs);
    this.#machine?.afterRun(messages);
    const { id: aheadUs, value: nextUs } = messages.at(-1)!;
    const idle = messages.at(-1)!.type === 'idle' ? messages.pop() : undefined;
    const apply = (): void => {
      for (const message of messages) if (this.#state !== 'closed') this.#onMessage(message);
      if (this.#state !== 'closed' && idle) this.#machine?.onIdle(idle);
      if (this.#state !== 'closed') this.#stepAt(this.#link.hasUnsent ? 0 : nextUs);
    };
    this.#state = 'ahead';
    if (messages.length === 0) apply();
    else this.#timer = this.#host.timers.after(aheadUs, apply);
  };
}
