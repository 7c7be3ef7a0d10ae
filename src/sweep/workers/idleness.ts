/**
 * How long a worker has been idle. One that says nothing either works without an end or gets no
 * processor, on a machine that others fill: only what it had counts against it.
 */
import { readFileSync } from 'node:fs';

/** Of a second in which it had no processor at all: one that hangs for ever is ended, too. */
const leastShare = 0.1;

/** What a second adds to its idleness. `processorSeconds`: what it had of it; null: unknown. */
export const idleIn = (isSilent: boolean, processorSeconds: number | null): number =>
  isSilent ? Math.min(1, Math.max(leastShare, processorSeconds ?? 1)) : 1;

/** What a process has had in all; null where the system does not tell, as only Linux does. */
export function processorSecondsOf(pid: number): number | null {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    // Behind the command's name: its state is the third field, user and system time the 14th and 15th.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return (Number(fields[11]) + Number(fields[12])) / ticksPerSecond;
  } catch {
    return null;
  }
}

const ticksPerSecond = 100;

/** Asked once a second. */
export class Idleness {
  readonly #pid: number;
  #had: number | null;
  #isSilent = true;
  seconds = 0;

  constructor(pid: number) {
    this.#pid = pid;
    this.#had = processorSecondsOf(pid);
  }

  /** It said something: `progressed`, where that was news. */
  heard(progressed: boolean): void {
    this.#isSilent = false;
    if (progressed) this.seconds = 0;
  }

  passSecond(): void {
    const had = processorSecondsOf(this.#pid);
    const since = had === null || this.#had === null ? null : had - this.#had;
    this.seconds += idleIn(this.#isSilent, since);
    [this.#had, this.#isSilent] = [had, true];
  }
}
