/** Checks the topics of a topology, and creates its repartition topics and changelogs. */
import { msToMicros } from '../../../base/time.ts';
import type { Admin, NewTopic, TopicDescription } from '../../client/admin/admin.ts';
import { ClientError } from '../../client/errors.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { TopicName, Topology } from '../contract.ts';
import { type Settings, StreamsError } from './config.ts';
import type { Instance } from './instance.ts';

export type Topics = ReadonlyMap<string, TopicDescription>;

export const topicOf = ({ applicationId }: Settings, { name, isInternal }: TopicName): string =>
  isInternal ? `${applicationId}-${name}` : name;

export const changelogOf = ({ applicationId }: Settings, store: string): string =>
  `${applicationId}-${store}-changelog`;

/** Rejects with a StreamsError, or with a ClientError after which it can be called again. */
export async function prepareTopics(
  admin: Admin,
  { topology, settings, host }: Instance,
): Promise<Topics> {
  // A broker may not have learned of a new topic yet.
  const list = async (expected: readonly { name: string }[], tries = 12): Promise<Topics> => {
    const found = new Map((await admin.listTopics()).map((one) => [one.name, one]));
    if (tries === 0 || expected.every(({ name }) => found.has(name))) return found;
    await new Promise<void>((resolve) => host.timers.after(msToMicros(250), resolve));
    return list(expected, tries - 1);
  };
  const { onDecodeError } = settings;
  let topics = await list([
    ...topology.subtopologies
      .flatMap(({ sources, sinks }) => [...sources.map(({ topic }) => topic), ...sinks])
      .filter(({ isInternal }) => !isInternal),
    ...(typeof onDecodeError === 'object' ? [{ name: onDecodeError.deadLetter }] : []),
  ]);
  const wanted = internalTopics(topology, settings, topics);
  const missing = wanted.filter(({ name }) => !topics.has(name));
  if (missing.length > 0) {
    await admin.createTopics(missing).catch((error: ClientError) => {
      if (error.code !== errorCode.topicAlreadyExists) throw error;
    });
    topics = new Map([...topics, ...(await list(wanted))]);
  }
  for (const { name, partitions } of wanted) {
    const found = topics.get(name)?.partitions.length;
    if (found === undefined) throw new ClientError('timeout', `topic ${name} is not ready yet`);
    if (found !== partitions)
      throw new StreamsError(
        `${name} has ${found} partitions, and its input has ${partitions}: use a new applicationId`,
      );
  }
  return topics;
}

function internalTopics(
  { subtopologies }: Topology,
  settings: Settings,
  topics: Topics,
): NewTopic[] {
  const external = (name: string): TopicDescription['partitions'] => {
    const found = topics.get(name);
    if (found === undefined) throw new StreamsError(`topic ${name} does not exist: create it`);
    return found.partitions;
  };
  if (typeof settings.onDecodeError === 'object') external(settings.onDecodeError.deadLetter);
  const inputs = subtopologies.flatMap(({ sources }) =>
    sources.filter(({ topic }) => !topic.isInternal),
  );
  // State is as safe as the input that it is computed from.
  const replicationFactor = Math.max(
    ...inputs.map(({ topic }) => external(topic.name)[0]!.replicas.length),
  );
  const wanted: NewTopic[] = [];
  const want = (name: string, partitions: number, own: Record<string, string>): void => {
    const configs = { 'min.insync.replicas': replicationFactor > 2 ? '2' : '1', ...own };
    wanted.push({ name, partitions, replicationFactor, configs });
  };
  const upstreamTasks = new Map<string, number>();
  for (const { sources, sinks, copartitioned, stores } of subtopologies) {
    const names = sources.map(({ topic }) => topic);
    const counts = names.map(({ name, isInternal }) =>
      isInternal ? upstreamTasks.get(name)! : external(name).length,
    );
    for (const group of merged(copartitioned)) {
      const fixed = group.filter((at) => !names[at]!.isInternal);
      const count = Math.max(...(fixed.length > 0 ? fixed : group).map((at) => counts[at]!));
      if (fixed.some((at) => counts[at] !== count)) {
        const each = fixed.map((at) => `${names[at]!.name} has ${counts[at]}`).join(', ');
        throw new StreamsError(
          `inputs are not co-partitioned (${each} partitions): give them equal partition counts`,
        );
      }
      for (const at of group) counts[at] = count;
    }
    const tasks = Math.max(...counts);
    for (const [at, topic] of names.entries())
      if (topic.isInternal) want(topicOf(settings, topic), counts[at]!, repartitionConfigs);
    for (const store of stores)
      want(changelogOf(settings, store), tasks, { 'cleanup.policy': 'compact' });
    for (const { name, isInternal } of sinks) {
      if (isInternal) upstreamTasks.set(name, Math.max(tasks, upstreamTasks.get(name) ?? 0));
      else external(name);
    }
  }
  return wanted;
}

/**
 * Its records keep their event time, which may be old. The application deletes what it has read.
 */
const repartitionConfigs = {
  'cleanup.policy': 'delete',
  'retention.ms': '-1',
  'message.timestamp.type': 'CreateTime',
};

/** Joins the groups that share a member. */
function merged(groups: readonly (readonly number[])[]): number[][] {
  let all: number[][] = [];
  for (const group of groups) {
    const touching = all.filter((other) => other.some((one) => group.includes(one)));
    all = [
      ...all.filter((other) => !touching.includes(other)),
      [...new Set([...group, ...touching.flat()])],
    ];
  }
  return all;
}
