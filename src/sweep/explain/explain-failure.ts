/** Explains one failure over the workers: what it needs, and since when it could not be helped. */
import type { Explanation, Futures, Part } from '../../harness/search/explain/explanation.ts';
import {
  inTime,
  needsOf,
  type Outcome,
  settingsOf,
  type Try,
} from '../../harness/search/explain/needs.ts';
import type { TrialResult } from '../../kafka-suite/run/result.ts';
import { searchRulesOf } from '../systems.ts';
import type { Crew } from '../workers/workers.ts';
import type { Probe } from './probe.ts';

export type Subject = Omit<Probe, 'future'>;

export interface Asked {
  /** From which moments futures are tried, and how many from each. */
  readonly momentsUs: readonly number[];
  readonly futures: number;
  /** Whether a fault affected a broker or controller. */
  readonly hitsNodes: boolean;
  onStep(step: string): void;
}

/** Returns what is known when the workers run out of time. */
export async function explainFailure(
  workers: Crew,
  subject: Subject,
  { momentsUs, futures, hitsNodes, onStep }: Asked,
): Promise<Required<Explanation>> {
  const queue = new Queue(workers);
  const unfinished = new Set<Part>();
  const cutShort = (part: Part): void => void unfinished.add(part);
  const run: Try = (plan) => queue.try({ ...subject, plan, future: null });
  onStep('varying faults and settings');
  const [faults, settings] = await Promise.all([
    needsOf(subject.plan, run, cutShort),
    settingsOf(searchRulesOf(subject.plan).saferSettings(subject.plan, hitsNodes), run, cutShort),
  ]);
  const from = (atUs: number): Promise<Futures | null> =>
    inTime(futuresFrom(queue, subject, atUs, futures), 'futures', cutShort);
  // Where no fault struck, none can end earlier.
  const isAsked = futures > 0 && subject.plan.faults.length > 0;
  if (isAsked && unfinished.size === 0) onStep('finding when the failure became inevitable');
  const tried = isAsked ? await Promise.all(momentsUs.map(from)) : [];
  const curve = tried.filter((one) => one !== null);
  for (let i = 0; i < mostHalvings; i++) {
    const middleUs = middleOfStep(curve);
    const middle = middleUs === null ? null : await from(middleUs);
    if (middle === null) break;
    curve.push(middle);
    curve.sort((a, b) => a.atUs - b.atUs);
  }
  return { faults, settings, futures: curve, runs: queue.runs, unfinished: [...unfinished] };
}

/** The step of the curve is looked at more closely so many times, unless it is this short. */
const mostHalvings = 3;
const shortestStepUs = 200_000;

/** Halfway between the last moment that could be helped and the next one; null where none is. */
export function middleOfStep(curve: readonly Futures[]): number | null {
  const last = curve.findLastIndex(({ broke, of }) => broke < of);
  const [before, after] = [curve[last], curve[last + 1]];
  if (before === undefined || after === undefined) return null;
  const stepUs = after.atUs - before.atUs;
  return stepUs < shortestStepUs ? null : Math.round(before.atUs + stepUs / 2);
}

async function futuresFrom(
  queue: Queue,
  subject: Subject,
  atUs: number,
  count: number,
): Promise<Futures> {
  const outcomes = await Promise.all(
    Array.from({ length: count }, (_, at) =>
      queue.try({ ...subject, future: { fromUs: atUs, seed: `future ${at + 1}` } }),
    ),
  );
  return { atUs, broke: outcomes.filter((one) => one === 'breaks').length, of: count };
}

/** Each worker does one thing at a time; the others wait. */
class Queue {
  runs = 0;
  readonly #workers: Crew;
  readonly #free: number[];
  readonly #waiting: ((worker: number) => void)[] = [];

  constructor(workers: Crew) {
    this.#workers = workers;
    this.#free = Array.from({ length: workers.count }, (_, index) => index);
  }

  async try(probe: Probe): Promise<Outcome> {
    const worker = this.#free.pop() ?? (await new Promise<number>((go) => this.#waiting.push(go)));
    try {
      const outcome = await this.#workers.ask(worker, 'probe', probe);
      this.runs++;
      return outcome;
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#free.push(worker);
      else next(worker);
    }
  }
}

/** Whether a fault affected a broker or controller. A user's machine cannot have such a name. */
export const hitsNodes = ({ faults }: TrialResult): boolean =>
  faults.some(({ struck }) => struck.some(({ machine }) => /^[bk]\d+$/.test(machine)));

/** In real time, a failure can stay away by chance, and that would look like a cause. */
export const needsExactReplays =
  'explain compares exact replays, which a scenario with a command does not have: use replay --logs';
