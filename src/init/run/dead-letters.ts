/**
 * Finds a consumer's dead-letter topic, to which no valid sample leads. A name in its code suggests
 * that it has one, and a malformed record shows which topic that is.
 */
import { KafkaClient } from '../../kafka/client/client.ts';
import { encodeRecord } from '../../kafka-services/load/load.ts';
import type { Draft, DraftFlow } from '../draft.ts';
import type { Session } from './session.ts';
import { awaitStartUp, createTopics } from './start-up.ts';

const literal = /(?<=[}'"`])[\w.-]{0,100}(dlq|dlt|dead[-_.]?letters?\b)[\w.-]{0,100}(?=['"`])/gi;
/** The name of a variable or an injection token. */
const identifier = /^[A-Z]+(_[A-Z]+)+$/;

const usualName = /(dlq|dlt|dead[-_.]?letters?)$/i;

/** Long enough for a few retries. */
const watchSeconds = 15;

/** Without it, an input that a service has set aside during a fault would count as lost. */
export function addDeadLetters(session: Session): void {
  const { flows, services, topics } = session.draft;
  const known = topics.map(({ name }) => name);
  for (const flow of flows) {
    const service = services.find(({ name }) => name === flow.consumer?.service);
    const text =
      service && JSON.stringify([known, Object.values(service.env)]) + session.sourceOf(service);
    const name = text && deadLetterTopicOf(text, flow.consumer!.topic, known);
    if (!name || flow.to.includes(`'${name}'`)) continue;
    flow.deadLetter = { topic: name, isGuess: true };
  }
}

/**
 * Replaces each guess with the topic to which the service moves a malformed record, if it does.
 * A guess with a usual name, such as `orders.dlq`, stays a guess if the record went elsewhere.
 * Such a record may stop a service, so `session` is a new one, with a copy of the draft.
 */
export async function observeDeadLetters(draft: Draft, session: Session): Promise<void> {
  const { cluster, history } = session.experiment;
  const flows = draft.flows.filter(({ deadLetter }) => deadLetter);
  const malformed = ({ consumer }: DraftFlow): string => `malformed ${consumer!.topic} record`;
  await session.start();
  await awaitStartUp(session);
  await session.run((host) => {
    const client = new KafkaClient({ host, clientId: 'init', bootstrap: cluster.bootstrap });
    const producer = client.producer({});
    const sent = flows.map((flow) =>
      producer.sendAsync({
        topic: flow.consumer!.topic,
        ...encodeRecord({ key: '100', value: malformed(flow) }),
      }),
    );
    return Promise.all(sent).finally(() => client.close());
  });
  for (let left = watchSeconds; left > 0; left--) {
    await session.wait(1);
    await createTopics(session);
  }
  for (const flow of flows) {
    const guess = flow.deadLetter!.topic;
    // A topic to which the service also writes its normal output does not count.
    const reached = history.observed
      .of('produce')
      .filter(
        ({ machine, topic, records }) =>
          machine === flow.consumer!.service &&
          topic !== flow.consumer!.topic &&
          (topic === guess || !draft.writes.includes(topic)) &&
          records.some(({ value }) => value?.includes(malformed(flow))),
      )
      .map(({ topic }) => topic);
    // Retry topics come before the dead-letter topic, and an alert may follow it.
    const topic = reached.includes(guess) ? guess : reached.at(-1);
    if (topic === undefined) continue;
    // A service can have one topic for malformed records, and another for those that failed.
    flow.deadLetter =
      topic !== guess && usualName.test(guess)
        ? { topic: guess, isGuess: true, malformedTo: topic }
        : { topic, isGuess: false };
    if (!draft.topics.some(({ name }) => name === topic))
      draft.topics.push({ name: topic, partitions: null });
  }
}

/** `topic` is what the service consumes, and `known` are the topics that it has named. */
function deadLetterTopicOf(
  text: string,
  topic: string,
  known: readonly string[],
): string | undefined {
  const names = (text.match(literal) ?? [])
    .filter((name) => known.includes(name) || !identifier.test(name))
    .map((name) => (/^[._-]/.test(name) ? topic + name : name));
  const stem = topic.split(/[._-]/)[0]!;
  return (
    names.find((name) => name.startsWith(topic)) ??
    names.find((name) => name.includes(stem)) ??
    names.find((name) => /[._-]/.test(name)) ??
    names[0]
  );
}
