/** Assigns the inputs of one key to windows, and drops those that are late in every order. */
import type { Excuse } from '../../harness/check/excuse.ts';
import { possiblyLate } from '../checks/excuses.ts';
import type { Aggregate } from './declare.ts';
import type { Input, Output } from './model.ts';
import type { StreamTime } from './stream-time.ts';

export interface Member {
  readonly input: Input;
  /** Why the result may leave it out. */
  readonly excuse: Excuse | null;
  /** If it is left out, so is the rest of its lane: the window has closed. */
  readonly endsLane: boolean;
}

export interface Window {
  readonly start: number | null;
  readonly end: number | null;
  /** The stream time from which it is closed. */
  readonly closesAt: number;
  readonly members: Member[];
}

export interface Assigned {
  readonly windows: Window[];
  /** Inputs that may be late, and that no session in the output contains. */
  readonly dropped: Input[];
}

export function windowsOf(
  { window }: Aggregate,
  inputs: readonly Input[],
  outputs: readonly Output[],
  clock: StreamTime,
): Assigned {
  if (window === undefined) {
    const members = inputs.map((input) => ({ input, excuse: input.excuse, endsLane: false }));
    return { windows: [{ start: null, end: null, closesAt: Infinity, members }], dropped: [] };
  }
  if ('gapMs' in window) return sessionsOf(window, inputs, outputs, clock);
  const { sizeMs, advanceMs = sizeMs, graceMs } = window;
  const windows = new Map<number, Window>();
  for (const input of inputs) {
    const { least, most } = clock.before(input);
    const last = Math.floor(input.time / advanceMs) * advanceMs;
    for (let start = last; start >= 0 && start + sizeMs > input.time; start -= advanceMs) {
      const closesAt = start + sizeMs + graceMs;
      if (least >= closesAt) continue;
      const own = windows.get(start) ?? { start, end: start + sizeMs, closesAt, members: [] };
      const excuse = input.excuse ?? (most >= closesAt ? possiblyLate : null);
      own.members.push({ input, excuse, endsLane: excuse === possiblyLate });
      windows.set(start, own);
    }
  }
  return { windows: [...windows.values()], dropped: [] };
}

/** Where the order of processing decides the bounds of a session, `outputs` show the choice. */
function sessionsOf(
  { gapMs, graceMs }: { readonly gapMs: number; readonly graceMs: number },
  inputs: readonly Input[],
  outputs: readonly Output[],
  clock: StreamTime,
): Assigned {
  let windows: Window[] = [];
  const dropped: Input[] = [];
  const isOrdered = inputs.every(({ lane }) => lane === inputs[0]!.lane);
  const closing = (end: number): number => end + gapMs + graceMs + 1;
  const isCovered = (time: number): boolean =>
    outputs.some(({ start, end }) => start! <= time && time <= end!);
  const isOutput = (one: Window): boolean =>
    outputs.some(({ start, end }) => start === one.start && end === one.end);
  for (const input of inputs) {
    const { time } = input;
    const { least, most } = clock.before(input);
    const near = windows.filter((one) => {
      if (time < one.start! - gapMs || time > one.end! + gapMs) return false;
      // A processor may have discarded a closed session, so that a new one starts beside it.
      return !(time > one.end! && Math.max(most, time) >= one.closesAt && isOutput(one));
    });
    const start = Math.min(time, ...near.map((one) => one.start!));
    const end = Math.max(time, ...near.map((one) => one.end!));
    if (isOrdered && least >= closing(end)) continue;
    const excuse = input.excuse ?? (most >= closing(isOrdered ? end : time) ? possiblyLate : null);
    const mayKeepOpen =
      near.length > 0 &&
      !near.some((one) => isCovered(one.end!)) &&
      clock.atEnd(input).least < closing(end);
    if (excuse && !isCovered(time) && !mayKeepOpen) {
      dropped.push(input);
      continue;
    }
    const members = [...near.flatMap((one) => one.members), { input, excuse, endsLane: false }];
    windows = windows.filter((one) => !near.includes(one));
    windows.push({ start, end, closesAt: closing(end), members });
  }
  return { windows, dropped };
}
