/** What the last session shows about the topics and the services. */

import { signsOf } from '../../dependencies/registry.ts';
import { isFinal } from '../../kafka-services/observe/observed.ts';
import { topicOf } from '../../kafka-suite/model/incarnations.ts';
import { failingOperations, unreachedBy } from '../../services/checks/works.ts';
import type { ServiceContext } from '../../services/context/context.ts';
import { type FailingOperation, kindsOf } from '../../services/context/dependency.ts';
import { addAddress, addObstacle, type DraftService, isLeftOut } from '../draft.ts';
import { asRealProcess, captureRecords, initWith } from '../steps.ts';
import { written } from '../template.ts';
import { addDeadLetters } from './dead-letters.ts';
import type { Session } from './session.ts';
import { consumes, errorAfterRecord } from './start-up.ts';
import { unsetOf } from './variables.ts';

export function conclude(session: Session): void {
  const { draft, services, experiment } = session;
  const { context } = services;
  const writes = experiment.history.observed.of('produce');
  draft.writes = [...new Set(writes.map(({ topic }) => topic))].sort();
  draft.reads = session.topicsRead;
  addUsedTopics(session);
  addShareGroups(session);
  addDeadLetters(session);
  const isLoaded = ({ name }: DraftService): boolean =>
    draft.loads.some(({ target }) => target.startsWith(`http://${name}:`));
  for (const service of draft.services) {
    const { name } = service;
    addOtherBrokers(session, service);
    if (service.problem !== undefined) service.unset = unsetOf(session, service);
    const unreached = unreachedBy(context, name).join(', ');
    // A service without a load has run only the statements of requests that were tried on it.
    const wasOnlyTried =
      draft.flows.length > 0 && !isLoaded(service) && session.topicsReadBy(service).length === 0;
    const failing = failingOperations(context, name).filter(
      (one) => one.isDecisive && !wasOnlyTried,
    );
    draft.isBlocked ||= !isLeftOut(draft, service) && (unreached !== '' || failing.length > 0);
    if (unreached !== '')
      addObstacle(
        draft,
        name,
        `Nothing listens at ${unreached}.`,
        `Add that server as a machine. If the service works without it, add this to the service: mayNotReach: ${written(unreachedBy(context, name))},`,
      );
    for (const one of failing) addObstacle(draft, name, one.message, remedyFor(context, name, one));
  }
  for (const { rule, subject, message } of context.findings.warnings.all)
    if (rule === 'refused-call')
      addObstacle(
        draft,
        subject,
        message,
        `Run it as a real process: ${asRealProcess(draft.services.find(({ name }) => name === subject)!.entry, draft.project.root)}`,
      );
  for (const service of session.running) {
    const { name } = service;
    const all = session.processesOf(service);
    const usesKafka =
      all.some(({ deliveredUs }) => deliveredUs >= 0) ||
      writes.some(({ machine }) => machine === name);
    const error =
      all.map((one) => errorAfterRecord(one, session.learnedUs)).findLast((one) => one !== null) ??
      null;
    // A service that goes on has handled it, as an outcome such as a failed payment.
    const goesOn = experiment.history.observed
      .of('commit')
      .filter(isFinal)
      .some(({ machine, atUs }) => machine === name && atUs > session.learnedUs);
    if (error !== null && (!goesOn || draft.flows.length === 0))
      addObstacle(
        draft,
        name,
        `After a sample record it reported: ${error}`,
        captureRecords(draft.failedLoads[0]?.target ?? session.topicsReadBy(service)[0]!),
      );
    // A consumer that has failed to subscribe is idle too, and that must not pass.
    const logged = all.at(-1)?.loggedError?.text ?? '';
    const unset = unsetOf(session, service).slice(0, 12).join(', ');
    // Another member of its group may have the only partition.
    const isConsumer =
      consumes(session, service) || (draft.reads.length === 0 && all.some((one) => one.isConsumer));
    if (isConsumer && session.topicsReadBy(service).length === 0) {
      const problem = `It has a consumer, but reads no topic. ${logged}`.trim();
      addObstacle(draft, name, problem, 'If it never starts that consumer, set mayIdle.');
    } else if (isLoaded(service) || usesKafka) continue;
    else if (draft.flows.length > 0 || (service.isOptional && draft.loads.length > 0))
      service.mayIdle = true;
    else if (service.uses?.includes('kafka') && unset !== '')
      addObstacle(
        draft,
        name,
        `It used no topic, and read variables that are not set: ${unset}.`,
        `Set those that it needs, as in: ${initWith('--env', `${unset.split(',')[0]}=value`)}`,
      );
  }
}

/** Only a SQL database takes `--sql`. */
function remedyFor(
  context: ServiceContext,
  service: string,
  { message }: FailingOperation,
): string {
  const server = kindsOf(context).find((one) =>
    one.failingOperations?.(context, service).some((it) => it.message === message),
  )!;
  return signsOf(server)?.sqlLogin
    ? `Check the input in load, or give it the SQL that creates its tables: ${initWith('--sql', 'schema.sql')}`
    : `Check the input in load, and the options of ${server.kind}().`;
}

function addShareGroups({ draft, services }: Session): void {
  const readers = services.readers.filter(({ isShared }) => isShared);
  draft.shareGroups = readers.map(({ group }) => group!);
  // A share group keeps no order.
  draft.flows = draft.flows.map((flow) =>
    readers.some(({ service }) => service === flow.consumer?.service)
      ? { ...flow, isOrdered: false }
      : flow,
  );
}

/** Adds each topic that was used, and a `handled` check for each input that gets records. */
function addUsedTopics(session: Session): void {
  const { draft, services, experiment } = session;
  const { topics, reads, writes, loads, failedLoads } = draft;
  // A consumer without a group may read only the partitions that it has met.
  const assigned = services.readers.flatMap(({ group, partitions }) =>
    group === null ? partitions.map(topicOf) : [],
  );
  for (const name of [...reads, ...writes].filter((one) => !/^(__|ordeal\.init$)/.test(one))) {
    if (!topics.some((one) => one.name === name)) topics.push({ name, partitions: null });
    if (assigned.includes(name) || experiment.observer.requestedTopics.has(name))
      topics.find((one) => one.name === name)!.partitions ??=
        experiment.observer.requestedTopics.get(name)?.partitions ?? 1;
  }
  const served = session.running.flatMap((one) => session.topicsReadBy(one));
  for (const topic of reads) {
    const hasFailed = failedLoads.some(({ target }) => target === topic);
    draft.reasons[topic] = hasFailed
      ? 'its consumer failed on the guessed record'
      : served.includes(topic)
        ? 'no sample led to a record in it'
        : 'its consumer did not run';
  }
  for (const input of [
    ...loads.map(({ target }) => target),
    ...served.filter((one) => writes.includes(one)),
  ].slice(0, 80))
    draft.handled[input] = [];
}

/** A client tries the other brokers of its list only when the first fails. */
function addOtherBrokers(session: Session, service: DraftService): void {
  const { draft } = session;
  if (service.problem !== undefined) return;
  const text = `${Object.values(service.env).join('\n')}\n${session.sourceOf(service)}`;
  for (const [list] of text.matchAll(/[\w.-]{1,100}:\d+(?:['"]?,\s*['"]?[\w.-]+:\d+)+/g)) {
    const addresses = list.split(/['",\s]+/);
    if (!addresses.some((one) => draft.addresses.cluster?.includes(one))) continue;
    for (const address of addresses) addAddress(draft, 'cluster', address);
  }
}
