/** Converts the lines of any release's trace to today's format. */

import { fields, inTurn, isObject, renamed, text } from './json.ts';
import { faultNameOf } from './names.ts';

/** The current format version of traces. Raise it for any change that older code would misread. */
export const traceVersion = 2;

const steps: Readonly<Record<string, string>> = { strikes: 'begins', withheld: 'skipped' };

const fault = inTurn(
  renamed({ withheld: 'skipped' }),
  fields({
    step: text((step) => steps[step] ?? step),
    kind: text(faultNameOf),
    target: text(faultNameOf),
  }),
);

/** Converts one JSON line of a version 1 trace to the current format. */
export function upgradedTraceLine(line: string): string {
  if (!line.includes('"fault"')) return line;
  const record: unknown = JSON.parse(line);
  return isObject(record) && record.is === 'fault' ? JSON.stringify(fault(record)) : line;
}
