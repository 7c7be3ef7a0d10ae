/** Proposes flows from where the marks of a series of inputs came out. Pure: it runs nothing. */
import type { DraftFlow } from '../draft.ts';
import { Slot, written } from '../template.ts';
import type { Output, Place } from './outputs.ts';

export interface Input extends Output {
  /** When its response arrived; 0 for a record. */
  readonly respondedUs: number;
}

export interface Series {
  readonly name: string;
  readonly end: { readonly http: string } | { readonly topic: string };
  readonly inputs: readonly Input[];
  /** Every input that its end has had, also before the series. */
  readonly all: readonly Output[];
  /** Set if services wrote the inputs. */
  readonly writeOf?: Place['writeOf'];
}

/** One side of a flow, and the expression that reads its id. */
interface Side extends Pick<Place, 'name' | 'outputs'> {
  readonly end: Place['end'] | Series['end'];
  readonly id: string;
}

/** A place at which some inputs came out. */
interface Match extends Side {
  readonly ids: ReadonlySet<string>;
  readonly writer: string;
  /** When the first of them was written. */
  readonly atUs: number;
  /** Each was written before its request got a response. */
  readonly isSynchronous: boolean;
}

const idsAt = ({ outputs, id }: Pick<Side, 'outputs' | 'id'>): string[] =>
  outputs.flatMap(({ values }) => values.get(id) ?? []);

/** Fewer records cannot show that each has an output. */
const leastRecords = 8;

/** What services have written to each topic. The last two records may still be on their way. */
export const ownSeriesOf = (topics: readonly Place[]): Series[] =>
  topics.flatMap(({ name, outputs: all, writeOf }) => {
    const inputs = all.slice(0, -2).map((one) => ({ ...one, respondedUs: 0 }));
    return inputs.length < leastRecords
      ? []
      : [{ name, end: { topic: name }, inputs, all, writeOf }];
  });

/** `reads` says whether a service consumes a topic. */
export function flowsOf(
  series: Series,
  places: readonly Place[],
  reads: (service: string, topic: string) => boolean,
): DraftFlow[] {
  const { inputs } = series;
  const others = places.filter(({ name }) => name !== series.name && !/\.reply$/.test(name));
  const covered = new Set<string>();
  // Values of the request come before those of the response, which a failed request lacks.
  return [...(inputs[0]?.values.keys() ?? [])].flatMap((id) => {
    const input: Side = { ...series, outputs: series.all, id };
    if (new Set(idsAt({ outputs: inputs, id })).size < inputs.length) return [];
    const isLater = ({ ids: [first], atUs }: Match): boolean =>
      atUs > (series.writeOf?.(first!)?.atUs ?? 0);
    const matches = others.flatMap((place) => matchOf(inputs, id, place) ?? []).filter(isLater);
    // Beside a service's topic or table, a key is likely a cache, which may fail without harm.
    const isCache = (one: Match): boolean =>
      'dependency' in one.end &&
      !/stream|list|queue|channel/.test(one.name) &&
      matches.some(({ end, writer }) => writer === one.writer && !('dependency' in end));
    const whole = matches.filter((one) => one.ids.size === inputs.length && !isCache(one));
    const parts = matches.filter((one) => one.ids.size < inputs.length && !isCache(one));
    const alternatives = [...new Set(parts.map(({ writer }) => writer))]
      .map((writer) => parts.filter((one) => one.writer === writer))
      .filter((all) => new Set(all.flatMap(({ ids }) => [...ids])).size === inputs.length);
    // One missing output is more likely a loss than a filter.
    const lossy = parts.filter(({ ids }) => ids.size === inputs.length - 1);
    const singles = [...whole, ...lossy.filter((one) => !alternatives.flat().includes(one))];
    return [...singles.map((one) => [one]), ...alternatives].flatMap((to) => {
      const [first] = to as [Match];
      if (covered.has(written(first.end))) return [];
      covered.add(written(first.end));
      const arrived = new Set(to.flatMap(idsAt));
      // A flow for each step shows which service lost a record. It needs every record to go on.
      const steps = whole
        .filter(
          (one) => !first.isSynchronous && one.atUs < first.atUs && reads(first.writer, one.name),
        )
        .filter((one) => idsAt(one).every((value) => arrived.has(value)))
        .sort((a, b) => b.atUs - a.atUs);
      return [flowOf(steps[0] ?? input, to)];
    });
  });
}

function matchOf(inputs: readonly Input[], inputId: string, place: Place): Match | undefined {
  const byId = new Map(inputs.map((one) => [one.values.get(inputId)!, one]));
  // A table's own serial column counts as the inputs do, without any relation to them.
  const isSmall = [...byId.keys()].every((value) => /^\d{1,4}$/.test(value));
  const isPlausible = (id: string): boolean =>
    !isSmall ||
    (/id$/i.test(id) && /id$/i.test(inputId) && !('sql' in place.end && id.endsWith(').id')));
  const [best] = [...new Set(place.outputs.flatMap(({ values }) => [...values.keys()]))]
    .filter(isPlausible)
    .map((id) => ({ id, ids: new Set(idsAt({ ...place, id }).filter((one) => byId.has(one))) }))
    .sort((a, b) => b.ids.size - a.ids.size);
  const ids = [...(best?.ids ?? [])];
  const write = ids.length === 0 ? undefined : place.writeOf(ids[0]!);
  if (write === undefined) return undefined;
  const isSynchronous = ids.every(
    (id) => (place.writeOf(id)?.atUs ?? Infinity) < byId.get(id)!.respondedUs,
  );
  return { ...place, ...best!, writer: write.machine, atUs: write.atUs, isSynchronous };
}

function flowOf(from: Side, to: readonly Match[]): DraftFlow {
  // Without `?? null`, an input that lacks its id is reported instead of left out.
  const isComplete = [from, ...to.filter(({ id }) => id === from.id)].every(({ outputs, id }) =>
    outputs.every(({ values }) => values.has(id)),
  );
  // A topic can also have records of another kind, such as a health check's.
  const isJson = (id: string): boolean => id.startsWith('JSON.parse(record.value)');
  const hasText = ({ outputs }: Side): boolean =>
    outputs.some(({ values }) => ![...values.keys()].some(isJson));
  const callbackOf = ({ id }: Side): string =>
    isJson(id) && [from, ...to].some((one) => one.id === id && hasText(one))
      ? `(record) => (/^\\s*[{[]/.test(record.value) ? ${id} ?? null : null)`
      : `(record) => ${id}${id === from.id && isComplete && !id.includes('.match(') ? '' : ' ?? null'}`;
  const endOf = (side: Side): unknown => {
    if (side.id !== from.id) return { ...side.end, id: new Slot(callbackOf(side)) };
    return 'topic' in side.end ? side.end.topic : side.end;
  };
  const keys = new Map(from.outputs.map(({ values, key }) => [values.get(from.id), key]));
  const keepsKey = ({ outputs, id }: Side): boolean =>
    outputs.every(({ values, key }) => key !== null && keys.get(values.get(id)) === key);
  return {
    name: `${from.name} -> ${to.map(({ name }) => name).join(' or ')}`,
    input: from.name,
    from: written(endOf(from)),
    to: written(to.length === 1 ? endOf(to[0]!) : { anyOf: to.map(endOf) }),
    id: callbackOf(from),
    isOrdered: new Set(keys.values()).size < keys.size / 2 && to.every(keepsKey),
    consumer: 'topic' in from.end ? { service: to[0]!.writer, topic: `${from.end.topic}` } : null,
    isShared: to.flatMap(idsAt).some((id) => !keys.has(id)),
  };
}
