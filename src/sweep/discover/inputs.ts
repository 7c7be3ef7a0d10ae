/** Sends marked requests and records to the services, and keeps those that make a useful load. */
import { describeOutcome } from '../../dependencies/http/client.ts';
import { isAccepted } from '../../dependencies/http/message.ts';
import { KafkaClient } from '../../kafka/client/client.ts';
import { behindOf } from '../../kafka-suite/checks/services/progress.ts';
import { topicOf } from '../../kafka-suite/model/incarnations.ts';
import { encodeRecord } from '../../kafka-suite/services/load/load.ts';
import type { Samples } from '../../services/discover/samples/samples.ts';
import { addObstacle, type DraftLoad } from './draft.ts';
import { flowsOf, type Input, type Series } from './flows.ts';
import { placesOf, valuesOf } from './outputs.ts';
import { logsIn, Requests, type Tried } from './requests.ts';
import type { Session } from './session.ts';
import { createTopics } from './start-up.ts';
import { filled, marked, markings, Slot, written } from './template.ts';

interface Candidate extends Series {
  readonly load: Omit<DraftLoad, 'perSecond'>;
  /** The number of accepted requests that its set-up repeats. */
  readonly steps: number;
  /** Records were written while it was sent. */
  readonly reachesKafka: boolean;
}

/** Enough to see an outcome that one input in ten has. */
const seriesLength = 24;
const mostSeries = 8;
const mostRequestLoads = 3;
const mostPerSecond = { http: 5, topic: 10 };
/** Longer than the usual polling interval of an outbox. */
const quietSeconds = 11;
const isInternal = /\.reply$|dlq|dlt|dead|retry/i;

export function topicsReadBy({ experiment }: Session, service: string): string[] {
  const partitions = experiment.observer.processes
    .on(service)
    .flatMap(({ positions }) => [...positions.keys()]);
  return [...new Set(partitions.map(topicOf))].sort();
}

export async function proposeInputs(session: Session, samples: Samples): Promise<void> {
  const { draft } = session;
  const requests = new Requests(session);
  await requests.explore(samples);
  const candidates: Candidate[] = [];
  const usable = requests.tried.filter(({ request }) => !logsIn.test(request.path));
  for (const tried of usable
    .filter(({ outcome }) => isAccepted(outcome.response))
    .slice(0, mostSeries))
    candidates.push(...(await sendRequests(session, requests, tried)));
  let busySeconds = candidates.length === 0 ? 0 : await settle(session);
  const topics = unfedTopics(session);
  for (const [index, [topic, service]] of topics.entries())
    candidates.push(await sendRecords(session, topic, recordFor(samples, topic, service, index)));
  if (topics.length > 0) busySeconds = Math.max(busySeconds, await settle(session));
  await createTopics(session);
  const chosen = await choose(session, candidates);
  // A third of the rate at which the slowest consumer worked.
  const sustained = seriesLength / busySeconds / 3;
  draft.loads = chosen.map(({ load }) => {
    const rate = Math.min(mostPerSecond[load.kind], sustained) / chosen.length;
    return { ...load, perSecond: Number(rate.toPrecision(1)) };
  });
  const steps = Math.max(0, ...chosen.map((one) => one.steps));
  if (chosen.some(({ load }) => load.needsSetUp)) draft.setUp = requests.setUp(steps);
  if (chosen.some(({ load }) => load.kind === 'http')) return;
  const rejected = usable.filter(
    ({ outcome }) => outcome.response?.status !== 404 && !isAccepted(outcome.response),
  );
  for (const { request, outcome } of rejected.slice(0, 3)) {
    const problem = `${request.method} ${request.path} accepted no sample: ${describeOutcome(outcome)}`;
    addObstacle(draft, null, problem, 'Put a request that it accepts into load.');
    if (draft.loads.length > 0) continue;
    const { path: target, method, body } = request;
    const [source, todo] = [
      written({ body: filled(body, 0) }),
      'The service rejected this request.',
    ];
    draft.loads.push({
      kind: 'http',
      target,
      method,
      source,
      needsSetUp: false,
      perSecond: mostPerSecond.http,
      todo,
    });
  }
}

/** Adds the flows to the draft, and returns the inputs that reach something which no other does. */
async function choose(session: Session, candidates: readonly Candidate[]): Promise<Candidate[]> {
  const places = await placesOf(session);
  const writes = session.experiment.history.observed.of('produce');
  const reads = (service: string, topic: string): boolean =>
    topicsReadBy(session, service).includes(topic);
  const topics = places.filter(({ end }) => 'topic' in end);
  const ranked = candidates
    .map((one) => ({ one, flows: flowsOf(one, places, reads) }))
    .sort((a, b) => b.flows.length - a.flows.length);
  const chosen: Candidate[] = [];
  for (const { one, flows } of ranked) {
    const added = flows.filter(
      ({ from, to }) => !session.draft.flows.some((old) => old.from === from && old.to === to),
    );
    const isFull = chosen.filter(({ load }) => load.kind === 'http').length === mostRequestLoads;
    const isUseful = flowsOf(one, topics, reads).length > 0 || one.reachesKafka;
    if (one.load.kind === 'http' && (isFull || !isUseful)) continue;
    // A topic that the services fill themselves is a step, not an input.
    const isStep = writes.some(({ topic }) => topic === one.name);
    if (isStep && candidates.some(({ name }) => !writes.some(({ topic }) => topic === name)))
      continue;
    chosen.push(one);
    session.draft.flows.push(...added);
  }
  session.draft.flows.splice(20);
  return chosen;
}

/** The first marking of the body that the route accepts every time; none if there is none. */
async function sendRequests(
  session: Session,
  requests: Requests,
  tried: Tried,
): Promise<Candidate[]> {
  const { request, needsSetUp } = tried;
  const { method, path, headers } = request;
  const index = requests.tried.indexOf(tried);
  const bodies = markings
    .map((fields, at) => marked(request.body, fields, index * markings.length + at))
    .filter((body) => written(body) !== written(request.body));
  const produced = (): number => session.experiment.history.observed.of('produce').length;
  for (const body of [...bodies, request.body]) {
    const [before, inputs] = [produced(), [] as Input[]];
    for (let n = 0; n < seriesLength; n++) {
      const { response } = await requests.send({ ...request, body }, n);
      if (!isAccepted(response)) break;
      inputs.push(requests.sent.at(-1)!);
    }
    if (inputs.length < seriesLength) continue;
    await session.wait(0.5);
    const source = written({ headers, body });
    return [
      {
        name: `${method} ${path}`,
        end: { http: path },
        inputs,
        all: requests.sent.filter(({ url }) => url === path),
        load: { kind: 'http', target: path, method, source, needsSetUp, todo: null },
        steps: needsSetUp ? index : 0,
        reachesKafka: produced() - before >= seriesLength,
      },
    ];
  }
  return [];
}

/** The topics of the consumers that have had no record yet, each with such a consumer. */
function unfedTopics(session: Session): [topic: string, service: string][] {
  const isFed = session.experiment.history.observed.of('delivery').length > 0;
  // A guessed record can stop a consumer, so none is added to what the services write themselves.
  if (isFed) return [];
  const pairs = session.running.flatMap(({ name }) =>
    topicsReadBy(session, name).map((topic): [string, string] => [topic, name]),
  );
  return [...new Map(pairs)].filter(([topic]) => !isInternal.test(topic)).slice(0, mostSeries);
}

function recordFor({ shapes }: Samples, topic: string, service: string, index: number): object {
  const shape =
    shapes.find(({ name }) => name === topic) ?? shapes.find((one) => one.service === service);
  const fields = marked(shape?.body ?? {}, markings[2]!, 80 + index) as Record<string, unknown>;
  const prefix = index === 0 ? 'o' : `o${index}-`;
  const id = new Slot(`\`${prefix}\${n}\``, (n) => `${prefix}${n}`);
  return {
    key: new Slot(`\`a\${n % 8}\``, (n) => `a${n % 8}`),
    value: Object.keys(fields).some((name) => name !== 'id') ? { id, ...fields } : { id },
  };
}

async function sendRecords(session: Session, topic: string, template: object): Promise<Candidate> {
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

/** Waits until the services are quiet. Returns how many seconds a consumer kept working. */
async function settle(session: Session): Promise<number> {
  const { services } = session;
  let busySeconds = 0;
  for (let seconds = 0, quiet = 0; quiet < quietSeconds && seconds < 80; seconds++) {
    await session.wait(1);
    const logs = services.snapshot();
    const isBehind = services.readers.some(
      (one) => behindOf(services.context, one, logs).length > 0,
    );
    quiet = isBehind ? 0 : quiet + 1;
    if (isBehind) busySeconds++;
  }
  return busySeconds;
}
