/** Chooses the requests and records that make a useful load, and the flows that they show. */

import { describeOutcome, isFulfilled } from '../../dependencies/registry.ts';
import { topicOf } from '../../kafka-suite/model/incarnations.ts';
import { addObstacle, type DraftFlow } from '../draft.ts';
import { flowsOf, ownSeriesOf } from '../run/flows.ts';
import { placesOf } from '../run/outputs.ts';
import type { Session } from '../run/session.ts';
import { createTopics, errorAfterRecord } from '../run/start-up.ts';
import type { Samples } from '../samples/samples.ts';
import { addToken, captureRequest } from '../steps.ts';
import { filled, written } from '../template.ts';
import { capturedFor } from './captured.ts';
import { explainRoutes, isHashed } from './reasons.ts';
import { sendRecords } from './records.ts';
import { Requests, type Tried } from './requests.ts';
import { logsIn } from './routes.ts';
import { type Candidate, findMarking, type Marked, sendRequests, seriesLength } from './series.ts';

const mostSeries = 8;
const mostPerSecond = { http: 5, topic: 10 };
/** A password hash takes about 0.2 s of real time. */
const mostSignUpsPerSecond = 0.5;
/** Longer than the usual polling interval of an outbox. */
const quietSeconds = 11;
const failedGuess = 'The service did not get past this guessed record. Correct it, and enable it.';
const isInternal = /\.reply$|dlq|dlt|dead|retry/i;

/**
 * Returns false if a consumer has failed on what an attempt led to. The learned requests are then
 * the first of `samples`, for another session. That happens once.
 */
export async function proposeInputs(session: Session, samples: Samples): Promise<boolean> {
  const { draft } = session;
  const requests = new Requests(session);
  await requests.explore(samples);
  session.learnedUs = session.now;
  const usable = requests.tried.filter(({ request }) => !logsIn.test(request.path));
  const accepted = usable.filter(({ outcome }) => isFulfilled(outcome));
  const { all } = session.experiment.observer.processes;
  if (accepted.length > 0 && !samples.areLearned && all.some((one) => errorAfterRecord(one, 0))) {
    for (const { method, path, body } of accepted.map(({ request }) => request))
      samples.requests.unshift({
        service: new URL(path).hostname,
        method,
        path: new URL(path).pathname,
        body: filled(body, 0),
      });
    samples.areLearned = true;
    return false;
  }
  const candidates = await sendToRoutes(session, requests, accepted);
  let busySeconds = candidates.length === 0 ? 0 : await settle(session);
  const unfed = unfedTopics(session);
  const topics = session.topicsRead
    .map((topic) => [topic, capturedFor(draft, topic, String(unfed) === topic)] as const)
    .filter(([topic, captured]) => unfed.includes(topic) || captured.length > 0);
  for (const [index, [topic, captured]] of topics.entries()) {
    const candidate = await sendRecords(session, samples, topic, index, captured);
    if (candidate !== undefined) candidates.push(candidate);
  }
  if (topics.length > 0) busySeconds = Math.max(busySeconds, await settle(session));
  if (candidates.length === 0) await awaitOwnRecords(session);
  await createTopics(session);
  const failed = candidates.filter(
    ({ load }) => !load.isCaptured && hasFailedOn(session, load.target),
  );
  draft.failedLoads = failed.map(({ load }) => ({ ...load, perSecond: 5, todo: failedGuess }));
  const chosen = await choose(
    session,
    candidates.filter((one) => !failed.includes(one)),
  );
  // A third of the rate at which the slowest route and consumer worked.
  const sendingSeconds = Math.max(0, ...chosen.map(({ seconds = 0 }) => seconds));
  const sustained = seriesLength / (sendingSeconds + busySeconds) / 3;
  draft.loads = chosen.map(({ load }) => {
    const rate = Math.min(mostPerSecond[load.kind], sustained) / chosen.length;
    const perSecond = Math.min(rate, isHashed(load) ? mostSignUpsPerSecond : rate);
    return { ...load, perSecond: Number(perSecond.toPrecision(1)) };
  });
  explainRoutes(draft, requests, candidates);
  const steps = Math.max(0, ...chosen.map((one) => one.steps));
  if (chosen.some(({ load }) => load.needsSetUp)) draft.setUp = requests.setUp(steps);
  if (chosen.some(({ load }) => load.kind === 'http')) return true;
  // A route may accept a request only once, as when it uses up a stock.
  const rejected = usable
    .map((one) =>
      accepted.includes(one) ? { ...one, outcome: requests.lastOutcomeOf(one.request) } : one,
    )
    .filter(
      ({ request, outcome }) =>
        request.method !== 'GET' && outcome.response?.status !== 404 && !isFulfilled(outcome),
    );
  for (const { request, outcome } of rejected.slice(0, 3)) {
    const problem = `${request.method} ${request.path} accepted no series of samples: ${describeOutcome(outcome)}`;
    addObstacle(
      draft,
      new URL(request.path).hostname,
      problem,
      [401, 403].includes(outcome.response?.status ?? 0) ? addToken : captureRequest,
    );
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
  return true;
}

/** Adds the flows to the draft, and returns the inputs that reach something which no other does. */
async function choose(session: Session, candidates: readonly Candidate[]): Promise<Candidate[]> {
  // The URL of a load cannot be the end of a flow.
  const places = (await placesOf(session)).filter(
    ({ end }) => !candidates.some(({ load }) => 'http' in end && end.http === load.target),
  );
  const writes = session.experiment.history.observed.of('produce');
  const reads = (service: string, topic: string): boolean =>
    session.topicsReadBy({ name: service }).includes(topic);
  const topics = places.filter(({ end }) => 'topic' in end);
  const ranked = candidates
    .map((one) => ({ one, flows: flowsOf(one, places, reads) }))
    .sort((a, b) => b.flows.length - a.flows.length);
  const chosen: Candidate[] = [];
  for (const { one, flows } of ranked) {
    const added = flows.filter(
      ({ from, to }) => !session.draft.flows.some((old) => old.from === from && old.to === to),
    );
    const isUseful =
      flowsOf(one, writes.length > 0 ? topics : places, reads).length > 0 || one.reachesKafka;
    const isTaken = chosen.some(({ load }) => load.target === one.load.target);
    const isWorthIt = isUseful || (one.writes && !isHashed(one.load));
    if (one.load.kind === 'http' && (isTaken || !isWorthIt)) continue;
    // A topic that the services fill themselves is a step, not an input.
    const isStep = !one.load.isCaptured && writes.some(({ topic }) => topic === one.name);
    if (isStep && candidates.some(({ name }) => !writes.some(({ topic }) => topic === name)))
      continue;
    chosen.push(one);
    if (isUseful) session.draft.flows.push(...added);
  }
  // A service may make up the ids, or the whole input. Then only later steps can be followed.
  for (const series of session.draft.flows.length === 0 ? ownSeriesOf(topics) : []) {
    const isRead = (flow: DraftFlow): boolean => reads(flow.consumer!.service, series.name);
    session.draft.flows.push(...flowsOf(series, places, reads).filter(isRead));
  }
  session.draft.flows.splice(20);
  return chosen;
}

/** Sends a series to the routes that lead to Kafka, and to others that may do so later. */
async function sendToRoutes(
  session: Session,
  requests: Requests,
  accepted: readonly Tried[],
): Promise<Candidate[]> {
  // A producer waits for a topic that is being created.
  await createTopics(session);
  await session.wait(3);
  const all: Marked[] = [];
  for (const tried of accepted) {
    const found = await findMarking(session, requests, tried);
    if (found && (found.leadsTo !== 'nothing' || tried.request.method !== 'GET')) all.push(found);
  }
  const rank = ({ leadsTo }: Marked): number => ['mark', 'record', 'nothing'].indexOf(leadsTo);
  const candidates: Candidate[] = [];
  for (const one of all.sort((a, b) => rank(a) - rank(b)).slice(0, mostSeries)) {
    const candidate = await sendRequests(session, requests, one);
    if (candidate !== undefined) candidates.push(candidate);
  }
  return candidates;
}

/** The topics of the consumers that have had no record yet. */
function unfedTopics(session: Session): string[] {
  // A guessed record can stop a consumer, so none is added to what the services write themselves.
  const produced = session.experiment.history.observed.of('produce').map(({ topic }) => topic);
  const topics = session.running
    .filter((one) => session.processesOf(one).every(({ deliveredUs }) => deliveredUs < 0))
    .flatMap((one) => session.topicsReadBy(one))
    .filter((topic) => !produced.includes(topic) && !isInternal.test(topic));
  return [...new Set(topics)].slice(0, mostSeries);
}

/** Whether a consumer reported an error after a record of this topic, and committed none. */
function hasFailedOn({ experiment, learnedUs }: Session, topic: string): boolean {
  const isCommitted = experiment.history.observed
    .of('commit')
    .filter(({ acknowledgement }) => (acknowledgement?.type ?? 'accept') === 'accept')
    .some(({ partition, offset }) => topicOf(partition) === topic && offset > 0);
  const readers = experiment.observer.processes.all.filter(({ positions }) =>
    [...positions.keys()].some((partition) => topicOf(partition) === topic),
  );
  return !isCommitted && readers.some((one) => errorAfterRecord(one, learnedUs) !== null);
}

/** Gives a service that writes on a timer the time for a series of records. */
async function awaitOwnRecords(session: Session): Promise<void> {
  const count = (): number => session.experiment.history.observed.of('produce').length;
  for (let seconds = 0; seconds < 60 && count() > 0 && count() < 2 * seriesLength; seconds++)
    await session.wait(1);
}

/** Waits until the services are quiet. Returns for how many seconds a consumer made progress. */
async function settle(session: Session): Promise<number> {
  let [busySeconds, before] = [0, ''];
  for (let seconds = 1, quiet = 0; quiet < quietSeconds && seconds <= 80; seconds++) {
    await session.wait(1);
    const next = session.pendingRecords.map(({ write, offset }) => `${write.partition} ${offset}`);
    quiet = next.length > 0 ? 0 : quiet + 1;
    if (String(next) !== before) busySeconds = seconds;
    before = String(next);
  }
  return busySeconds;
}
