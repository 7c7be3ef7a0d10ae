/** Validates the entries of a scenario's `expect`. */

import * as z from 'zod';
import { aFunction, endSchema, flowSchema } from '../../services/declared/flow.ts';
import { handledSchema } from '../handled/declare.ts';
import {
  type Aggregate,
  type Expectation,
  endsOfExpected,
  type Join,
  sourcesOf,
} from './declare.ts';

/** A union that fails with one message, not with one for each shape. */
const oneOf = (shapes: readonly z.ZodType[], message: string): z.ZodType =>
  z.custom((given) => shapes.some((shape) => shape.safeParse(given).success), message);

const name = z.string().min(1).max(249);
const callback = aFunction();
const [ms, graceMs] = [z.int().min(1), z.int().min(0)];
const input = { key: callback.optional(), time: callback.optional(), filter: callback.optional() };
const common = {
  name: name.optional(),
  to: endSchema,
  delivery: z.enum(['at-least-once', 'exactly-once']).optional(),
  result: callback.optional(),
};
const aggregateSchema = z.strictObject({
  kind: z.literal('aggregate'),
  ...common,
  ...input,
  from: z.union([name, z.array(name).min(1).max(20)], 'expected a topic name or a list of them'),
  compute: oneOf(
    [
      z.literal('count'),
      z.strictObject({ sum: callback }),
      z.strictObject({ average: callback }),
      z.strictObject({ initial: callback, add: callback }),
    ],
    "expected 'count', or { sum }, { average } or { initial, add } with functions",
  ),
  window: oneOf(
    [
      z.strictObject({ sizeMs: ms, advanceMs: ms.optional(), graceMs }),
      z.strictObject({ gapMs: ms, graceMs }),
    ],
    'expected { sizeMs, graceMs } with an optional advanceMs, or { gapMs, graceMs }',
  ).optional(),
  emit: z.enum(['on-update', 'on-close']).optional(),
  isLatest: z.boolean().optional(),
});
const side = oneOf(
  [z.strictObject({ stream: name, ...input }), z.strictObject({ table: name })],
  'expected { table }, or { stream } with an optional key, time and filter',
);
const joinSchema = z.strictObject({
  kind: z.literal('join'),
  ...common,
  left: side,
  right: side,
  type: z.enum(['inner', 'left', 'outer']).optional(),
  window: z.strictObject({ withinMs: z.int().min(0), graceMs }).optional(),
  value: callback,
});

export const expectationSchema = z.discriminatedUnion(
  'kind',
  [
    (flowSchema as unknown as z.ZodObject).extend({ kind: z.undefined().optional() }),
    aggregateSchema,
    joinSchema,
    handledSchema,
  ],
  'expected the result of handled(), flow(), latest(), aggregate() or join()',
) as unknown as z.ZodType<Expectation, Expectation>;

const mostOverlap = 100;

/** Each problem starts with the name of its field. */
export function* resultProblems(declared: Aggregate | Join): Iterable<string> {
  const sources = sourcesOf(declared);
  const { window } = declared;
  const to = endsOfExpected(declared).at(-1)!;
  if (to.kind === 'topic' && sources.some(({ topic }) => topic === to.name))
    yield `to: "${to.name}" is also an input: name the topic of the results`;
  if (window && sources.some(({ time, isTable }) => !time && !isTable))
    yield 'window: it needs the event time of every input: add time';
  if (!window && sources.some(({ time }) => time))
    yield 'window: time has no effect without it: add window, or remove time';
  if (declared.kind === 'aggregate') {
    if (!window && declared.emit === 'on-close') yield 'emit: only windows close: add window';
    if (!window || !('sizeMs' in window)) return;
    const overlap = window.sizeMs / (window.advanceMs ?? window.sizeMs);
    if (overlap < 1 || overlap > mostOverlap)
      yield `window.advanceMs: use a value from sizeMs / ${mostOverlap} to sizeMs`;
    return;
  }
  const [isLeftTable, isRightTable] = sources.map(({ isTable }) => isTable);
  if (isLeftTable && !isRightTable) yield 'left: a table cannot join a stream: swap the sides';
  else if (!isRightTable && !window) yield 'window: two streams need it: add { withinMs, graceMs }';
  else if (isRightTable && window) yield 'window: a join with a table has none: remove it';
  if (!isLeftTable && isRightTable && declared.type === 'outer')
    yield "type: a stream and a table have no outer join: use 'inner' or 'left'";
}
