/** Finds a consumer's dead-letter topic by its name, because no valid sample leads there. */
import type { Session } from './session.ts';

const literal = /(?<=[}'"`])[\w.-]{0,100}(dlq|dlt|dead[-_.]?letters?\b)[\w.-]{0,100}(?=['"`])/gi;
/** The name of a variable or an injection token. */
const identifier = /^[A-Z]+(_[A-Z]+)+$/;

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
    flow.deadLetter = name;
    if (!topics.some((one) => one.name === name)) topics.push({ name, partitions: null });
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
