/** Compares the last output of each key and window with what the inputs add up to. */
import { partitionsInterleaved, possiblyLate, windowPossiblyOpen } from '../checks/excuses.ts';
import type { Aggregate } from './declare.ts';
import { explain } from './explain.ts';
import {
  Comparison,
  groupsOf,
  type Mismatch,
  type Observed,
  type Output,
  placeOf,
  textOf,
} from './model.ts';
import { StreamTime } from './stream-time.ts';
import { isPossible, isSame, resultOf } from './values.ts';
import { type Window, windowsOf } from './windows.ts';

const spanOf = ({ start, end }: Window | Output): string =>
  start === null ? '' : `${start} to ${end}`;

export function compareAggregate(declared: Aggregate, observed: Observed): Comparison {
  const found = new Comparison();
  const isExact = declared.delivery === 'exactly-once';
  const clock = new StreamTime(observed.inputs, declared.key !== undefined, isExact);

  const inputs = groupsOf(observed.inputs, ({ key }) => key);
  const outputs = groupsOf(observed.outputs, ({ key }) => key);
  for (const key of new Set([...inputs.keys(), ...outputs.keys()])) {
    const written = groupsOf(outputs.get(key) ?? [], spanOf);
    const last = [...written.values()]
      .map((all) => all.at(-1)!)
      .filter(({ value }) => value !== null);
    const { windows, dropped } = windowsOf(declared, inputs.get(key) ?? [], last, clock);
    for (const { excuse, record } of dropped)
      found.accepted.push({
        why: excuse ?? possiblyLate,
        message: `${placeOf(record)} is in no session`,
      });
    const filled = windows.filter(({ members }) => members.length > 0);
    for (const window of filled)
      compareWindow(
        { declared, observed, clock, found },
        key,
        window,
        written.get(spanOf(window)) ?? [],
      );
    const spans = new Set(filled.map(spanOf));
    for (const output of last.filter((one) => !spans.has(spanOf(one)))) {
      const shown = {
        key,
        window: spanOf(output),
        expected: 'no result',
        actual: textOf(output.value),
      };
      found.mismatches.push({ ...shown, cause: 'unexpected', inputs: [], role: '', output });
    }
  }
  return found;
}

interface Context {
  readonly declared: Aggregate;
  readonly observed: Observed;
  readonly clock: StreamTime;
  readonly found: Comparison;
}

function compareWindow(
  { declared, observed, clock, found }: Context,
  key: string,
  own: Window,
  written: readonly Output[],
): unknown {
  const { compute, emit } = declared;
  const isExact = declared.delivery === 'exactly-once';
  const { members, closesAt } = own;
  const inputs = members.map(({ input }) => input);
  const output = written.at(-1);
  const [value, actual] = [resultOf(compute, inputs), output?.value ?? null];
  const shown = {
    key,
    window: spanOf(own),
    expected: textOf(value),
    actual: output ? textOf(actual) : 'no result',
  };
  const subject = `key ${key}${shown.window && ` in window ${shown.window}`}`;
  const message = `${subject} has ${shown.actual}, and all its inputs give ${shown.expected}`;
  const fail = (cause: Mismatch['cause'], more: Partial<Mismatch> = {}): number =>
    found.mismatches.push({ ...shown, cause, inputs, role: 'Inputs', output, ...more });
  const excuse = members.find((one) => one.excuse !== null)?.excuse;
  if (emit === 'on-close') {
    const { least, most } = clock.atEnd(inputs[0]!);
    // Processors differ on whether a session is emitted in its last millisecond.
    const slack = 'gapMs' in declared.window! ? 1 : 0;
    if (most + slack < closesAt)
      return output && fail('early', { expected: 'no result while the window is open' });
    if (!output && least < closesAt)
      return found.accepted.push({ why: windowPossiblyOpen, message });
    if (written.length > 1) {
      const results = `${written.length} results`;
      if (isExact) return fail('repeated', { expected: 'one result', actual: results });
      found.accepted.push({
        why: 'duplicate-at-least-once',
        message: `${subject} has ${results}`,
      });
    }
  }
  if (!output && members.every((one) => one.excuse))
    return found.accepted.push({ why: excuse!, message });
  found.checked++;
  if (isSame(value, actual)) return;
  if (!output)
    return fail('missing', { role: declared.isLatest ? 'Never stored' : 'Never counted' });
  const search = { compute, members, actual, relayed: null };
  const byOrder = isPossible(search);
  if (byOrder) return found.accepted.push({ why: excuse ?? partitionsInterleaved, message });
  const byRepeats = !isExact && isPossible({ ...search, relayed: observed.relayed.get(key) ?? 0 });
  if (byRepeats) return found.accepted.push({ why: 'recounted-at-least-once', message });
  if (byOrder === null || byRepeats === null) return found.undecided.push(message);
  if (declared.isLatest)
    return fail('wrong-value', { inputs: inputs.slice(-3), role: 'Its last inputs' });
  // Only the first mismatch is shown, and an explanation takes a search.
  return fail('wrong-value', found.mismatches.length === 0 ? explain(compute, inputs, actual) : {});
}
