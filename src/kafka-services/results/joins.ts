/** Compares the outputs of a join with the rows that its inputs give, key by key. */
import { type Join, sourcesOf } from './declare.ts';
import { joined, type Row, type Sides, streamStreamRows, streamTableRows } from './join-rows.ts';
import {
  Comparison,
  groupsOf,
  type Input,
  type Mismatch,
  type Observed,
  type Output,
  textOf,
} from './model.ts';
import { StreamTime } from './stream-time.ts';

export function compareJoin(declared: Join, observed: Observed): Comparison {
  const found = new Comparison();
  const isExact = declared.delivery === 'exactly-once';
  const isRekeyed = sourcesOf(declared).map(({ key }) => key !== undefined);
  // The commit of a repartitioned record does not show that it has reached the join.
  const all = observed.inputs.map((one) =>
    isRekeyed[one.side] ? { ...one, doneUs: Infinity } : one,
  );
  const clock = new StreamTime(all, isRekeyed.includes(true), isExact);
  const inputs = groupsOf(all, ({ key }) => key);
  const outputs = groupsOf(observed.outputs, ({ key }) => key);
  for (const key of new Set([...inputs.keys(), ...outputs.keys()])) {
    const own = outputs.get(key) ?? [];
    const isTable = 'table' in declared.left;
    const current = isTable ? own.slice(-1).filter(({ value }) => value !== null) : own;
    const written = groupsOf(current, ({ value }) => textOf(value));
    const on = (side: number): Input[] =>
      (inputs.get(key) ?? []).filter((one) => one.side === side);
    const sides = { left: on(0), right: on(1), isOutput: (value: string) => written.has(value) };
    const rowsOf = declared.window ? streamStreamRows : streamTableRows;
    const rows = isTable ? [tableRow(declared, sides)] : rowsOf(declared, sides, clock);
    compareRows(found, { declared, key, rows, written });
  }
  return found;
}

function tableRow(declared: Join, { left, right }: Sides): Row {
  const finalOf = (all: readonly Input[]): (Input | undefined)[] =>
    [undefined, ...all].slice(all.findLastIndex(({ excuse }) => !excuse) + 1).reverse();
  const [a, b] = [finalOf(left), finalOf(right)];
  const values = a.flatMap((one) => b.map((other) => joined(declared, one, other)));
  const inputs = [a[0], b[0]].filter((one) => one !== undefined);
  const excuse = inputs.find((one) => one.excuse)?.excuse ?? null;
  return { inputs, values: values.map((one) => (one === 'null' ? null : one)), excuse };
}

interface OfKey {
  readonly declared: Join;
  readonly key: string;
  readonly rows: readonly Row[];
  readonly written: ReadonlyMap<string, readonly Output[]>;
}

/** Rows can have equal values, so outputs are assigned to them by bipartite matching. */
function compareRows(found: Comparison, { declared, key, rows, written }: OfKey): void {
  const holders = new Map([...written.keys()].map((value) => [value, [] as Row[]]));
  const assigned = new Map<Row, string>();
  const assign = (row: Row, tried = new Set<string>()): boolean =>
    row.values.some((value) => {
      if (value === null || !holders.has(value) || tried.has(value)) return false;
      tried.add(value);
      const held = holders.get(value)!;
      const at =
        held.length < written.get(value)!.length
          ? held.length
          : held.findIndex((one) => assign(one, tried));
      if (at < 0) return false;
      held[at] = row;
      assigned.set(row, value);
      return true;
    });
  const missing = rows.filter((row) => !row.values.includes(null) && !assign(row));
  for (const row of rows) if (row.values.includes(null)) assign(row);
  found.checked += assigned.size + missing.length;
  for (const row of rows) {
    const [value, usual] = [assigned.get(row) ?? null, row.values[0]];
    if (value === usual || !row.values.includes(value)) continue;
    const message = `key ${key} has ${value ?? 'no result'} in place of ${usual ?? 'no result'}`;
    found.accepted.push({ why: row.excuse!, message });
  }
  // A redelivery or a producer's retry repeats a result, and a flow allows that too.
  for (const row of declared.delivery === 'exactly-once' ? [] : rows) {
    while (assign({ ...row }))
      found.accepted.push({
        why: 'duplicate-at-least-once',
        message: `a result of key ${key} was written again`,
      });
  }
  const fail = (
    cause: Mismatch['cause'],
    row: Row | undefined,
    actual: string,
    output?: Output,
  ): void => {
    const inputs = row?.inputs ?? [];
    const [time, within] = [inputs[0]?.time, declared.window?.withinMs];
    const window =
      time === undefined || within === undefined ? '' : `${time - within} to ${time + within}`;
    const expected = row?.values.map((one) => one ?? 'no result').join(' or ') ?? 'no such result';
    const role = cause === 'repeated' ? 'Joined more than once' : 'Never joined';
    found.mismatches.push({ cause, key, window, expected, actual, inputs, role, output });
  };
  for (const [value, outputs] of written) {
    if (holders.get(value)!.length === outputs.length) continue;
    const row = rows.find(({ values }) => values.includes(value));
    if (row) fail('repeated', row, `${value} as a further result`, outputs.at(-1));
    else
      fail(missing.length > 0 ? 'wrong-value' : 'unexpected', missing.shift(), value, outputs[0]);
  }
  for (const row of missing) fail('missing', row, 'no result');
}
