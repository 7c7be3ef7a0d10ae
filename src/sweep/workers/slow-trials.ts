/**
 * Shows on standard error what a slow trial is doing, and its verdict if its story is late. The
 * parent counts the seconds, because a trial can block its worker's event loop.
 */

import { atSecond, counted, duration } from '../../report/format.ts';
import { printable } from '../../report/printable.ts';
import { statusLine } from '../status-line.ts';
import type { Heartbeat } from './tasks.ts';

const slowAfterSeconds = 10;
/** A story that follows within this time needs no verdict before it. */
const storyWithinMs = 3_000;

const phaseTitles: Readonly<Record<string, string>> = {
  calm: 'steady state',
  'final-reading': 'final audit',
};

export interface ShownTask {
  /** Set once the worker has reported a failure. */
  verdict: string | null;
  hear(heartbeat: Heartbeat): void;
  end(): void;
}

interface Running {
  readonly seed: string | undefined;
  seconds: number;
  last: Heartbeat;
}

export class SlowTrials {
  /** On a terminal, the line replaces the sweep's own, so it starts with the sweep's counts. */
  prefix = '';
  readonly #line = statusLine(60_000);
  /** The oldest comes first, and is the one that is shown. */
  readonly #running = new Set<Running>();

  begin(seed: string | undefined): ShownTask {
    const running: Running = { seed, seconds: 0, last: { virtualUs: -1 } };
    this.#running.add(running);
    const seconds = setInterval(() => {
      const [oldest] = this.#running;
      if (++running.seconds >= slowAfterSeconds && running === oldest)
        this.#line.show(this.prefix + inWords(running));
    }, 1000);
    let late: ReturnType<typeof setTimeout> | undefined;
    const task: ShownTask = {
      verdict: null,
      hear: (heartbeat) => {
        running.last = heartbeat;
        if (typeof heartbeat.progress !== 'string') return;
        task.verdict = printable(heartbeat.progress);
        late = setTimeout(() => {
          this.#line.clear();
          process.stderr.write(`${task.verdict}\n  Finding its cause…\n`);
        }, storyWithinMs);
      },
      end: () => {
        clearInterval(seconds);
        clearTimeout(late);
        // Its result is printed next.
        if ([...this.#running].some((one) => one.seconds >= slowAfterSeconds)) this.#line.clear();
        this.#running.delete(running);
      },
    };
    return task;
  }
}

/** `orders seed 5, 42.0 s: the baseline, chaos, t=8.000 s, group pay lags by 9 records`. */
function inWords({ seed, seconds, last: { stage, virtualUs, opensImages } }: Running): string {
  const soFar = duration(seconds * 1000);
  if (stage === undefined)
    return `${opensImages ? 'preparing images' : 'loading the scenario'}, ${soFar}`;
  const { scenario, purpose, phase, backlog } = stage;
  const subject = seed === undefined ? scenario : `${scenario} seed ${seed}`;
  const lag = backlog?.records
    ? `, ${backlog.of} lags by ${counted(backlog.records, 'record')}`
    : '';
  return printable(
    `${subject}, ${soFar}: ${purpose}, ${phaseTitles[phase] ?? phase}, ${atSecond(virtualUs / 1000)}${lag}`,
  );
}
