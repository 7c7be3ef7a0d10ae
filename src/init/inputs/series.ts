/** Sends a series of marked requests or records, each of which can be recognised in an output. */

import { isAccepted } from '../../dependencies/registry.ts';
import { KafkaClient } from '../../kafka/client/client.ts';
import { encodeRecord } from '../../kafka-suite/services/load/load.ts';
import type { DraftLoad } from '../draft.ts';
import type { Input, Series } from '../run/flows.ts';
import { valuesOf } from '../run/outputs.ts';
import type { Session } from '../run/session.ts';
import { createTopics } from '../run/start-up.ts';
import type { Samples } from '../samples/samples.ts';
import { filled, mapLeaves, marked, markings, markNumber, Slot, written } from '../template.ts';
import { type Request, type Requests, type Tried, urlOf } from './requests.ts';

export interface Candidate extends Series {
  readonly load: Omit<DraftLoad, 'perSecond'>;
  /** The number of accepted requests that its set-up repeats. */
  readonly steps: number;
  /** Records were written while it was sent. */
  readonly reachesKafka: boolean;
}

/** Enough to see an outcome that one input in ten has. */
export const seriesLength = 24;
const mostMarkings = 12;

/** A request with marks that its route accepts repeatedly. */
export interface Marked {
  readonly tried: Tried;
  readonly request: Request;
  /** What a service then wrote to Kafka. */
  readonly leadsTo: 'mark' | 'record' | 'nothing';
}

/** The first marking whose mark comes out in a topic, or else the first that is accepted. */
export async function findMarking(
  session: Session,
  requests: Requests,
  tried: Tried,
): Promise<Marked | undefined> {
  const { observed } = session.experiment.history;
  let first: Marked | undefined;
  for (const [series, request] of variantsOf(tried.request, requests.tried.indexOf(tried))) {
    const before = observed.of('produce').length;
    // Two, because a field may have to be unique. The series uses the numbers below them.
    const accepts = async (n: number): Promise<boolean> =>
      isAccepted((await requests.send(request, n)).response);
    if (!(await accepts(seriesLength)) || !(await accepts(seriesLength + 1))) continue;
    await session.wait(1);
    const records = observed
      .of('produce')
      .slice(before)
      .flatMap((write) => write.records);
    const mark = String(markNumber(series, seriesLength));
    if (records.some(({ value }) => value?.includes(mark)))
      return { tried, request, leadsTo: 'mark' };
    if (first === undefined || (first.leadsTo === 'nothing' && records.length > 0))
      first = { tried, request, leadsTo: records.length > 0 ? 'record' : 'nothing' };
    if (records.length === 0 && request.method === 'GET') break;
  }
  return first;
}

/** The usual fields marked together, also with ids as text, then each field alone, then none. */
function variantsOf(request: Request, index: number): [series: number, request: Request][] {
  const names = new Set<string>();
  mapLeaves([request.body, request.parameters], (_, path) => names.add(path.at(-1)!));
  // A client rejects a record whose key is a number.
  const asText = mapLeaves(request.body, (leaf, path) =>
    typeof leaf === 'number' && /id$|key$/i.test(path.at(-1) ?? '') ? String(leaf) : leaf,
  );
  const marking =
    (fields: RegExp | string, body: unknown = request.body) =>
    (series: number): Request => ({
      ...request,
      body: marked(body, fields, series),
      parameters: marked(request.parameters, fields, series) as Request['parameters'],
    });
  const all = [
    ...markings.map((fields) => marking(fields)),
    marking(markings[0]!, asText),
    ...[...names].map((name) => marking(name)),
  ];
  const distinct = new Map(all.map((mark) => [written(mark(0)), mark]));
  distinct.delete(written(request));
  return [...[...distinct.values()].slice(0, mostMarkings - 1), () => request].map((mark, at) => {
    const series = index * mostMarkings + at;
    return [series, mark(series)];
  });
}

/** Undefined unless the route accepts the whole series. */
export async function sendRequests(
  session: Session,
  requests: Requests,
  { tried, request }: Marked,
): Promise<Candidate | undefined> {
  const { method, path, headers, body } = request;
  const { needsSetUp } = tried;
  const produced = (): number => session.experiment.history.observed.of('produce').length;
  const [before, inputs] = [produced(), [] as Input[]];
  for (let n = 0; n < seriesLength; n++) {
    if (!isAccepted((await requests.send(request, n)).response)) return undefined;
    inputs.push(requests.sent.at(-1)!);
  }
  await createTopics(session);
  await session.wait(2);
  const url = urlOf(request);
  const source = written({ path: url === path ? undefined : url, headers, body });
  return {
    name: `${method} ${path}`,
    end: { http: path },
    inputs,
    all: requests.sent.filter((one) => one.url === path),
    load: { kind: 'http', target: path, method, source, needsSetUp, todo: null },
    steps: needsSetUp ? requests.tried.indexOf(tried) : 0,
    reachesKafka: produced() - before >= seriesLength,
  };
}

export function recordFor(
  { shapes }: Samples,
  topic: string,
  service: string,
  index: number,
): object {
  const shape =
    shapes.find(({ name }) => name === topic) ?? shapes.find((one) => one.service === service);
  const fields = marked(shape?.body ?? {}, markings[2]!, 800 + index) as Record<string, unknown>;
  const prefix = index === 0 ? 'o' : `o${index}-`;
  const id = new Slot(`\`${prefix}\${n}\``, (n) => `${prefix}${n}`);
  return {
    // Digits, because a key may be stored as a number.
    key: new Slot('String(100 + (n % 8))', (n) => String(100 + (n % 8))),
    value: Object.keys(fields).some((name) => name !== 'id') ? { id, ...fields } : { id },
  };
}

export async function sendRecords(
  session: Session,
  topic: string,
  template: object,
): Promise<Candidate> {
  const records = Array.from({ length: seriesLength }, (_, n) =>
    filled<{ key: string; value: object }>(template, n),
  );
  await session.run((host) => {
    const { bootstrap } = session.experiment.cluster;
    const producer = new KafkaClient({ host, clientId: 'init', bootstrap }).producer({});
    return Promise.all(records.map((one) => producer.sendAsync({ topic, ...encodeRecord(one) })));
  });
  const inputs = records.map(({ key, value }) => ({
    key,
    values: valuesOf(JSON.stringify(value)),
    respondedUs: 0,
  }));
  const todo = 'This record is a guess. Make it one that your service expects.';
  return {
    name: topic,
    end: { topic },
    inputs,
    all: inputs,
    load: { kind: 'topic', target: topic, source: written(template), needsSetUp: false, todo },
    steps: 0,
    reachesKafka: true,
  };
}
