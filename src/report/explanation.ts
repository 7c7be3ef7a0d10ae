/** What a failure needs, in sentences. */
import { microsToMs } from '../base/time.ts';
import type {
  Edge,
  Explanation,
  FaultNeed,
  Futures,
  Part,
  SettingNeed,
} from '../harness/search/explain/explanation.ts';
import type { FaultReport } from '../trial/run/result.ts';
import { atSecond } from './format.ts';
import { spaced } from './text/observation-words.ts';

/** `reports` tells whom the same faults hit. */
export function explanationInWords(
  { faults, settings, futures, unfinished = [] }: Explanation,
  reports: readonly FaultReport[],
): string[] {
  const needed = faults === null ? [tooMany] : neededInWords(faults, reports);
  return [...needed, ...settingsInWords(settings), ...inevitable(futures), ...cutShort(unfinished)];
}

const parts: Readonly<Record<Part, string>> = {
  shrink: 'shrinking the plan',
  faults: 'testing which faults are required',
  limits: 'finding the required duration, strength and timing of the faults',
  settings: 'trying safer settings',
  futures: 'finding when the failure became inevitable',
};

function cutShort(unfinished: readonly Part[]): string[] {
  const left = Object.entries(parts).filter(([part]) => unfinished.includes(part as Part));
  if (left.length === 0) return [];
  const list = left.map(([, text]) => text).join('; ');
  return [`Not finished within the time budget: ${list}. Run explain with a longer --budget.`];
}

const tooMany =
  'The plan has too many faults to test each one. Run ordeal shrink with a longer --budget first.';

function neededInWords(faults: readonly FaultNeed[], reports: readonly FaultReport[]): string[] {
  const others = faults.filter(({ isNeeded }) => isNeeded === false).length;
  const each =
    others === 1
      ? 'The failure still occurs if one of the faults is removed.'
      : `The failure still occurs if any one of ${others} of the faults is removed.`;
  return [
    ...(faults.length === 0 ? ['The failure occurs without any fault.'] : []),
    ...faults.flatMap((need, at) => {
      const report = reports.find(({ id }) => id === at);
      return need.isNeeded ? faultInWords(need, report) : [];
    }),
    ...(others === 0 ? [] : [each]),
  ];
}

function faultInWords(need: FaultNeed, report: FaultReport | undefined): string[] {
  const { kind, target, lasting, parameters } = need;
  const { at = -1, affected = [] } = report ?? {};
  const names = affected.map(({ machine }) => machine).join(', ');
  const place = at < 0 ? '' : ` at ${atSecond(at)}`;
  const whom = names === '' || names === target ? '' : ` (${names})`;
  const lines = [`Without "${kind} ${target}"${whom}${place}, the failure does not occur.`];
  if (lasting !== null)
    lines.push(
      `The fault lasted ${ms(need.durationMs)}. The failure occurs with ${ms(lasting.breaksMs)}, ` +
        `but not with ${ms(lasting.holdsMs)}.`,
    );
  lines.push(...movedInWords(need));
  for (const { name, breaks, holds } of parameters)
    lines.push(`The failure occurs with ${spaced(name)} ${breaks}, but not with ${holds}.`);
  return lines;
}

function movedInWords({ atMs, isMoved, earliest, latest }: FaultNeed): string[] {
  if (!isMoved) return [];
  if (earliest === null && latest === null)
    return ['The failure also occurs if the fault is injected at another time.'];
  const edge = (found: Edge | null, when: string): string[] => {
    if (found === null) return [];
    const [holds, breaks] = [found.holdsMs, found.breaksMs].map((one) => Math.abs(one - atMs));
    const still = breaks === 0 ? '' : ` It still occurs ${ms(breaks!)} ${when}.`;
    return [`If the fault is injected ${ms(holds!)} ${when}, the failure does not occur.${still}`];
  };
  return [...edge(earliest, 'earlier'), ...edge(latest, 'later')];
}

/** Those that help first, each by itself; then those that do not. */
function settingsInWords(settings: readonly SettingNeed[]): string[] {
  const named = ({ setting, from, to }: SettingNeed): string =>
    `${setting} ${to}${from === 'not set' ? '' : ` instead of ${from}`}`;
  const vain = settings.filter(({ holds }) => !holds).map(named);
  return [
    ...settings
      .filter(({ holds }) => holds)
      .map((one) => `With ${named(one)}, the failure does not occur.`),
    ...(vain.length === 0 ? [] : [`The failure still occurs with ${vain.join(', or with ')}.`]),
  ];
}

/** The first moment after which every future breaks the promise; null where there is none. */
function inevitableFrom(futures: readonly Futures[]): Futures | null {
  const last = futures.findLastIndex(({ broke, of }) => broke < of);
  return futures[last + 1] ?? null;
}

function inevitable(futures: readonly Futures[]): string[] {
  if (futures.length === 0) return [];
  const since = inevitableFrom(futures);
  if (since === null)
    return ['At every time tested, ending all faults could still have prevented the failure.'];
  const before = futures[futures.indexOf(since) - 1];
  const late =
    `By ${atSecond(microsToMs(since.atUs))} the failure is inevitable: if all faults end then, ` +
    `${since.of} of ${since.of} continuations fail.`;
  if (before === undefined) return [late];
  const { atUs, broke, of } = before;
  return [
    `If all faults end at ${atSecond(microsToMs(atUs))}, ${broke} of ${of} continuations fail.`,
    late,
  ];
}

const ms = (value: number): string =>
  value < 1000 ? `${value} ms` : `${(value / 1000).toFixed(2)} s`;
