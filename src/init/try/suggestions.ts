/** Writes the checks that would cover the other writes of an input. */

import type { Load } from '../../kafka-services/load/load.ts';
import type { ServiceContext } from '../../services/context/context.ts';
import { endsOf } from '../../services/declared/ends.ts';
import type { Flow, FlowEnd } from '../../services/declared/flow.ts';
import type { EffectRow } from '../../services/effects/table/row.ts';
import { mentions } from '../../services/effects/table/words.ts';
import { outletsOf } from '../../services/flow/outlets.ts';
import { isLog } from '../run/outputs.ts';
import { Slot, written } from '../template.ts';
import { type Caused, mayBeId, type SentInput, type SomeRecord, valuesIn } from './caused.ts';

interface Place {
  readonly end: FlowEnd & object;
  readonly records: SomeRecord[];
}

export interface Observed {
  readonly context: ServiceContext;
  readonly load: Load;
  readonly input: SentInput;
  readonly caused: readonly Caused[];
  readonly flows: readonly Flow[];
  /** The texts of the load's next inputs. A value that recurs in one is no id. */
  readonly later: string;
  /** Runs the trial again with these flows too. */
  rerunWith(flows: readonly Flow[]): Promise<unknown>;
}

export async function suggestionsOf(observed: Observed): Promise<string[]> {
  const { load, input, caused, flows, later } = observed;
  const source: Place = {
    end: load.http ? { http: load.http } : { topic: load.topic },
    records: [input.record],
  };
  const writes = caused.filter(({ checks }) => checks !== null);
  const places = new Map(writes.map(({ row }) => [row.to!, placeOf(observed, row)]));
  const covered = writes.flatMap(({ row, checks }) => (checks!.length > 0 ? row.to : []));
  const open = writes.filter(({ row }) => !covered.includes(row.to) && !isLog(row.to!));
  // A request that fails needs no output, so only this flow finds a row that lacks its event.
  const pairs = (load.http ? writes : []).flatMap(({ row: stored }, at) =>
    writes
      .slice(at + 1)
      .filter(
        ({ row }) =>
          stored.call?.addsTo && row.message && row.origin.machine === stored.origin.machine,
      )
      .filter(({ row }) => !flows.some((flow) => connects(flow, stored, row)))
      .map(({ row }) => [places.get(stored.to!), places.get(row.to!)] as const),
  );
  if (open.length + pairs.length === 0) return [];
  await readTables(observed, source, [...places.values()]);
  const handled = `handled(${written({ from: shortest(source.end) })}),`;
  const lines = open.flatMap(({ row, ofInput }) => {
    const earlier = [...places.values()].slice(0, [...places.keys()].indexOf(row.to!));
    const [flow] = [source, ...earlier].flatMap((from) =>
      flowText(from, places.get(row.to!), later),
    );
    return flow ?? (ofInput && !row.isSecondary ? handled : []);
  });
  return [...new Set([...lines, ...pairs.flatMap(([from, to]) => flowText(from, to, later))])];
}

function connects(flow: Flow, stored: EffectRow, sent: EffectRow): boolean {
  const { from, to } = endsOf(flow);
  return (
    from.some(
      ({ kind, name }) => /sql|collection/.test(kind) && mentions(name, stored.call!.addsTo!),
    ) && to.flat().some(({ name }) => name === sent.message!.record.topic)
  );
}

/** Undefined if no flow can end there. */
function placeOf({ context, caused }: Observed, row: EffectRow): Place | undefined {
  const { message, stored, to } = row;
  const same = caused.flatMap((one) => (one.row.to === to ? one.row : []));
  if (message)
    return {
      end: { topic: message.record.topic },
      records: same.map((one) => one.message!.record),
    };
  // The rows of an outbox need not be there at the end, and an updated row was there before.
  if (
    row.call &&
    (same.some(({ call }) => /^delete/i.test(call!.operation)) ||
      !same.some(({ call }) => call!.addsTo))
  )
    return undefined;
  const table = same
    .map(({ text }) => /\binsert\s+into\s+([\w."`]+)/i.exec(text)?.[1])
    .find(Boolean);
  if (table && to!.startsWith('table '))
    return { end: { sql: `select * from ${table}`, database: row.call!.server }, records: [] };
  const outlet = outletsOf(context).find(({ end, entries }) =>
    'collection' in end
      ? to === `collection ${end.collection}`
      : entries.some((one) => one === stored?.write),
  );
  return (
    outlet && {
      end: outlet.end as Place['end'],
      records: outlet.entries.map(({ record }) => record),
    }
  );
}

/** A statement does not show the columns of its row, so flows read them in a second trial. */
async function readTables(
  { rerunWith }: Observed,
  source: Place,
  places: readonly (Place | undefined)[],
): Promise<void> {
  const readers = places.flatMap((place): Flow[] => {
    if (place === undefined || !('sql' in place.end)) return [];
    const id = (record: SomeRecord): null => {
      place.records.push({ value: record.value });
      return null;
    };
    return [{ from: source.end, to: { ...place.end, id }, id: () => 1, delivery: 'at-most-once' }];
  });
  if (readers.length > 0) await rerunWith(readers);
}

const shortest = (end: Place['end']): FlowEnd => ('topic' in end && !end.id ? end.topic : end);
const rankOf = (expression: string): number =>
  [/\.id$/, /id('\])?$/i, /./].findIndex((one) => one.test(expression));

/** One line, or none if the two places share no value that could be an id. */
function flowText(from: Place | undefined, to: Place | undefined, later: string): string[] {
  if (from?.records.length !== 1 || to === undefined) return [];
  const recurs = (value: string): boolean => !/^\d{1,2}$/.test(value) && mentions(later, value);
  // The serial columns of two tables agree by chance.
  const isSerial = (expression: string, value: string): boolean =>
    'sql' in to.end && expression.endsWith(').id') && /^\d{1,4}$/.test(value) && 'sql' in from.end;
  const outputs = to.records.map(valuesIn);
  const [best] = [...valuesIn(from.records[0]!)]
    .filter(([expression, value]) => mayBeId(expression, value) && !recurs(value))
    .flatMap(([ofInput, id]) =>
      outputs.flatMap((values) =>
        [...values].flatMap(([ofOutput, value]) =>
          value === id && mayBeId(ofOutput, id) && !isSerial(ofOutput, id)
            ? { id, ofInput, ofOutput }
            : [],
        ),
      ),
    )
    .sort((a, b) => rankOf(a.ofInput) - rankOf(b.ofInput));
  if (best === undefined) return [];
  const { id, ofInput, ofOutput } = best;
  const reading = (expression: string): Slot => new Slot(`(record) => ${expression}`);
  const flow = {
    from: shortest(from.end),
    to: ofOutput === ofInput ? shortest(to.end) : { ...to.end, id: reading(ofOutput) },
    id: reading(ofInput),
    sharedOutput: outputs.some((values) => values.get(ofOutput) !== id) || undefined,
  };
  return [`flow(${written(flow)}),`];
}
