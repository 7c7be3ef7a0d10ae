/**
 * Chooses what a page keeps of a trace, in one pass and in bounded memory. A trace within the limit
 * is kept whole. Of a longer one the page keeps a window around the failure, and an outline of the
 * rest: faults, phases, processes and changes of the cluster's state, without requests, disk calls
 * and log lines.
 */
import { repeatFinder } from '../../../report/repeats.ts';

export interface TraceWindow {
  /** Lines of JSON, in the order of the trace. */
  readonly lines: readonly string[];
  /** For each of `lines`, its index in the whole trace. Ascending. */
  readonly places: readonly number[];
  /** The time span in which every record is kept; null if that is the whole trace. */
  readonly span: { readonly fromUs: number; readonly toUs: number } | null;
}

interface Kept {
  readonly line: string;
  readonly place: number;
}

/**
 * `limit` is the size of the window, in characters. At least three quarters of it lie before
 * `focusUs` if the trace has that much. Each outline adds at most a quarter of `limit`.
 */
export function traceWindow(lines: Iterable<string>, focusUs: number, limit: number): TraceWindow {
  const [before, after] = [new Outline(limit / 8), new Outline(limit / 8)];
  let window: (string | undefined)[] = [];
  // `window[head]` is the oldest line in the window, and `window[0]` had the place `base`.
  let [head, base, size, sizeAfterFocus, place] = [0, 0, 0, 0, -1];
  let isClosed = false;
  for (const line of lines) {
    place++;
    if (!isClosed && (sizeAfterFocus > 0 || timeOf(line) > focusUs)) sizeAfterFocus += line.length;
    isClosed ||= size + line.length > limit && sizeAfterFocus > limit / 4;
    if (isClosed) {
      if (!isFrequent(line)) after.add({ line, place });
      continue;
    }
    window.push(line);
    size += line.length;
    for (; size > limit && head < window.length - 1; head++) {
      const oldest = window[head]!;
      before.add({ line: oldest, place: base + head });
      size -= oldest.length;
      window[head] = undefined;
    }
    if (head > window.length / 2) [window, base, head] = [window.slice(head), base + head, 0];
  }
  const inside = (window.slice(head) as string[]).map((line, at) => ({
    line,
    place: base + head + at,
  }));
  const all = before.kept().concat(inside, after.kept());
  const isWhole = base + head === 0 && !isClosed;
  const [first, last] = [inside[0]?.line ?? '', inside.at(-1)?.line ?? ''];
  return {
    lines: all.map((one) => one.line),
    places: all.map((one) => one.place),
    span: isWhole ? null : { fromUs: timeOf(first), toUs: timeOf(last) },
  };
}

/** The first such field of a line is the record's own. */
const timeOf = (line: string): number => Number(/"atUs":(\d+)/.exec(line)?.[1] ?? 0);

const outlined =
  /"is":"(?:observation|process|fault|phase)"|"observed":\{.*"is":"(?:assignment|leave|evicted)"/;

/** Large observations that no part of the page reads. */
const unused = /"kind":"(?:settings-used|snapshot-loaded)"/;
const committed = /"kind":"(\w+-committed)","node":\d+,"offset":(\d+)/;

/** Observations that come with every batch or commit. Only the newest of each matters. */
const frequentKinds = [
  'batch-appended',
  'marker-appended',
  'log-read',
  'log-flushed',
  'records-verified',
  'high-watermark',
  'high-watermark-stored',
  'quorum-high-watermark',
  'metadata-applied',
  'transaction',
  'offset-staged',
  'offset-committed',
];
const frequent = new RegExp(`"kind":"(?:${frequentKinds.join('|')})"`);

const isFrequent = (line: string): boolean => frequent.test(line);

/** Keeps every rare record up to its limit, and beyond that the newest one about each subject. */
class Outline {
  readonly #limit: number;
  readonly #all: Kept[] = [];
  readonly #newest = new Map<string, Kept>();
  readonly #isRepeat = repeatFinder();
  #allSize = 0;
  #newestSize = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  add(kept: Kept): void {
    const { line } = kept;
    if (!outlined.test(line) || unused.test(line)) return;
    const [, kind = '', offset] = committed.exec(line) ?? [];
    if (this.#isRepeat(kind, Number(offset))) return;
    // The plan bounds their number.
    if (/"is":"(?:fault|phase)"/.test(line)) {
      this.#all.push(kept);
      return;
    }
    if (!isFrequent(line) && this.#allSize < this.#limit) {
      this.#allSize += line.length;
      if (this.#allSize <= this.#limit) {
        this.#all.push(kept);
        return;
      }
    }
    const subject = subjectOf(line);
    const size = this.#newestSize + line.length - (this.#newest.get(subject)?.line.length ?? 0);
    if (size > this.#limit) return;
    this.#newestSize = size;
    this.#newest.set(subject, kept);
  }

  kept(): Kept[] {
    return [...this.#all, ...this.#newest.values()].sort((a, b) => a.place - b.place);
  }
}

function subjectOf(line: string): string {
  const { is, machine, id, observation, observed } = JSON.parse(line);
  const about = observation ?? observed ?? {};
  return [is, machine, id, about.kind ?? about.is, about.partition, about.group].join(' ');
}
