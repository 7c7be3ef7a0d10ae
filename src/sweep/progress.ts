import { counted, duration } from '../report/format.ts';
import type { RunRecord } from '../trial/run/result.ts';
import { statusLine } from './status-line.ts';

/** All of it is said between trials, or from the process that runs none. */
export interface Progress {
  add(record: RunRecord, failures: number): void;
  clear(): void;
}

/** What ends a sweep: so many runs, or a time; null and Infinity where it is not that. */
export interface Goal {
  readonly runs: number | null;
  readonly wallMs: number;
}

/** A status line that counts runs. */
export function progressLine(goal: Goal): Progress {
  const { show, clear } = statusLine();
  const begun = performance.now();
  let virtualMs = 0;
  let done = 0;
  if (process.stderr.isTTY)
    process.stderr.write(goal.runs === null ? '0 runs' : `0/${goal.runs} runs`);
  return {
    add(record, failures) {
      done++;
      virtualMs += record.virtualMs;
      const wallMs = Math.max(1, performance.now() - begun);
      show(progressInWords({ done, failures, virtualMs, wallMs }, goal));
    },
    clear,
  };
}

export interface Done {
  readonly done: number;
  readonly failures: number;
  readonly virtualMs: number;
  readonly wallMs: number;
}

/** `12/40 runs, 1 failed, 3.1 a second, 2.4 virtual hours a minute, 9.0 s left`. */
export function progressInWords({ done, failures, virtualMs, wallMs }: Done, goal: Goal): string {
  const count = goal.runs === null ? counted(done, 'run') : `${done}/${goal.runs} runs`;
  const perSecond = ((done * 1000) / wallMs).toFixed(1);
  const hours = (virtualMs / 60 / wallMs).toFixed(1);
  const ofRuns = goal.runs === null ? Infinity : (wallMs / done) * (goal.runs - done);
  const leftMs = Math.min(ofRuns, Math.max(0, goal.wallMs - wallMs));
  const left = leftMs > 0 && Number.isFinite(leftMs) ? `, ${duration(leftMs)} left` : '';
  const speed = `${perSecond} runs/s, ${hours} virtual hours/min`;
  return `${count}, ${failures} failed, ${speed}${left}`;
}
