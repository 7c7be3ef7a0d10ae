/** What is wrong with a workload's consumer groups, beyond the bounds of each field. */
import { TopicPattern } from '../../../kafka/client/group/topic-pattern.ts';
import type { NodeSettings } from '../../../kafka/config.ts';
import { offsetsTopic } from '../../../kafka/metadata/internal-topics.ts';
import { topicConfigsProblem } from '../../../kafka/metadata/topic-configs.ts';
import { type GroupWorkload, groupsOf, type HasGroups, membersOf } from '../group.ts';

/** What a member would refuse, or the coordinator of its group. */
export function groupProblems(
  workload: HasGroups,
  topics: ReadonlySet<string>,
  settings: NodeSettings,
  brokers: number,
): string[] {
  const groups = groupsOf(workload);
  if (groups.length === 0) return [];
  const names = groups.map(({ name }) => name);
  const problems = groups.flatMap((group, index) => {
    const field = `workload.groups.${index}`;
    const own = [...selectionProblems(group, field), ...timeProblems(group, field, settings)];
    if (names.indexOf(group.name) !== index)
      own.push(`${field}.name: "${group.name}" is defined twice`);
    for (const topic of group.topics ?? []) {
      if (!topics.has(topic))
        own.push(`${field}.topics: "${topic}" is not a topic of the scenario`);
    }
    own.push(...resultProblems(group, topics, field));
    return own;
  });
  const members = membersOf(workload).length;
  if (members > mostInAll) {
    problems.push(
      `workload.groups: ${members} members in total exceed the maximum of ${mostInAll}`,
    );
  }
  return [...problems, ...offsetsTopicProblems(settings, brokers)];
}

/** The brokers make it as they are told, or not at all, and then no group ever works. */
function offsetsTopicProblems(settings: NodeSettings, brokers: number): string[] {
  const { offsetsTopicReplicationFactor: factor, offsetsTopicSegmentBytes: bytes } = settings;
  const problems: string[] = [];
  if (factor > brokers) {
    problems.push(
      `cluster.settings.offsetsTopicReplicationFactor: ${factor} needs as many brokers, and ` +
        `cluster.brokers is ${brokers}`,
    );
  }
  const wrong = topicConfigsProblem(new Map([['segment.bytes', String(bytes)]]));
  if (wrong !== null) problems.push(`cluster.settings.offsetsTopicSegmentBytes: ${wrong}`);
  return problems;
}

/** What an application writes it does not read: it would never come to an end. */
function resultProblems(
  { commits, pattern, results, topics: read = [], ...group }: GroupWorkload,
  topics: ReadonlySet<string>,
  field: string,
): string[] {
  for (const name of ['transactionStallEveryMs', 'transactionFailEveryMs'] as const)
    if (group[name] !== undefined && commits !== 'with-results')
      return [`${field}.${name}: needs commits: 'with-results'`];
  if (results === undefined) {
    return commits === 'with-results'
      ? [`${field}.results: commits: 'with-results' needs a results topic`]
      : [];
  }
  const problems: string[] = [];
  if (!topics.has(results)) {
    problems.push(`${field}.results: "${results}" is not a topic of the scenario`);
  }
  if (read.includes(results) || pattern !== undefined) {
    problems.push(`${field}.results: list the topics that the group reads, without "${results}"`);
  }
  return problems;
}

/** Each member is a machine with a client of its own. */
const mostInAll = 48;

interface Selecting {
  readonly topics?: readonly string[] | undefined;
  readonly pattern?: string | null | undefined;
}

/** A list or a pattern, which the client takes for one. */
export function selectionProblems({ topics = [], pattern }: Selecting, field: string): string[] {
  if (pattern === undefined || pattern === null) return [];
  if (topics.length > 0) return [`${field}.pattern: set topics or pattern, not both`];
  try {
    // Coordinators of KIP-848 resolve patterns over all topics, their own too.
    if (!new TopicPattern(pattern).matches(offsetsTopic)) return [];
    return [`${field}.pattern: it matches the internal topic ${offsetsTopic}`];
  } catch (error) {
    return [`${field}.pattern: ${(error as Error).message}`];
  }
}

/** The least that commits and waits for records may be apart: members do not poll all the time. */
const leastAutoCommitMs = 100;

function timeProblems(group: GroupWorkload, field: string, settings: NodeSettings): string[] {
  const { sessionTimeoutMs, heartbeatIntervalMs, commits, commitEveryMs } = group;
  const { groupMinSessionTimeoutMs: least, groupMaxSessionTimeoutMs: most } = settings;
  const problems: string[] = [];
  if (heartbeatIntervalMs >= sessionTimeoutMs) {
    problems.push(
      `${field}.heartbeatIntervalMs: ${heartbeatIntervalMs} must be below sessionTimeoutMs ` +
        `(${sessionTimeoutMs})`,
    );
  }
  if (sessionTimeoutMs < least || sessionTimeoutMs > most) {
    problems.push(
      `${field}.sessionTimeoutMs: ${sessionTimeoutMs} must be between ` +
        `cluster.settings.groupMinSessionTimeoutMs (${least}) and groupMaxSessionTimeoutMs ` +
        `(${most})`,
    );
  }
  if (commits === 'auto' && commitEveryMs < leastAutoCommitMs) {
    problems.push(
      `${field}.commitEveryMs: ${commitEveryMs} is below ${leastAutoCommitMs}, with commits: 'auto'`,
    );
  }
  return problems;
}
