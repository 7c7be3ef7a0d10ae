/**
 * What may differ between two clusters that behave alike, and the general form that is compared in
 * its place. Each rule says in a sentence what it takes for equal; `src/kafka/differences.md` lists them.
 */
import { zeroUuid } from '../../src/base/ids.ts';

/** What is known of one cluster when its answers are put in general form. */
export interface View {
  readonly nodeOfPort: ReadonlyMap<number, number>;
  readonly topicOfId: ReadonlyMap<string, string>;
  /** Topics whose replicas the dialogue chose. */
  readonly placed: ReadonlySet<string>;
  readonly startMs: number;
  /** Ids that a broker gave to members, in the order in which the case met them. */
  readonly members: string[];
}

interface Rule {
  readonly sentence: string;
  readonly path: RegExp;
  /** Null leaves the value to the next rule. */
  readonly general: (value: unknown, view: View, path: string) => string | null;
}

/** The name of the client or of the instance, where there is one, and a random part. */
const givenId = /^(.*-|)([0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|(?<=^)[\w-]{22})$/;

const known = (value: unknown): string | null => (Number(value) >= 0 ? 'known' : null);

export const rules: readonly Rule[] = [
  {
    sentence:
      'Which node is controller, coordinator or leader of the quorum is not compared, only ' +
      'whether the response names a node.',
    path: /(\.controllerId|^FindCoordinator.*\.(nodeId|port)|^DescribeQuorum.*\.leaderId)$/,
    general: (value) => (Number(value) >= 0 ? 'a node' : null),
  },
  {
    sentence: 'Ports are compared by the node that listens on them.',
    path: /\.port$/,
    general: (value, view) => {
      const node = view.nodeOfPort.get(Number(value));
      return node === undefined ? null : `port of node ${node}`;
    },
  },
  {
    sentence:
      'Topic ids are compared by the topic that they name. For a topic that a test case ' +
      'created, only the presence of an id is compared.',
    path: /\.topicId$/,
    general: (value, view) => {
      if (value === zeroUuid) return 'zero';
      const topic = view.topicOfId.get(String(value));
      return topic === undefined ? 'an id' : `id of ${topic}`;
    },
  },
  {
    sentence:
      'The cluster’s id and the ids of directories, producers and fetch sessions are compared ' +
      'only as present or absent.',
    path: /\.(clusterId|replicaDirectoryId|producerId|sessionId)$/,
    general: (value, _, path) => {
      if (typeof value === 'string') return value === zeroUuid ? 'zero' : 'an id';
      if (value === null) return 'null';
      return Number(value) > 0 || (value === 0 && path.endsWith('producerId')) ? 'an id' : null;
    },
  },
  {
    sentence:
      'Member ids are numbered in the order in which a case first sees them, and those numbers ' +
      'are compared.',
    path: /\.(memberId|leader)$/,
    general: (value, { members }) => {
      const id = String(value);
      const [, prefix] = givenId.exec(id) ?? [];
      if (prefix === undefined) return null;
      if (!members.includes(id)) members.push(id);
      return `${prefix}id ${members.indexOf(id) + 1}`;
    },
  },
  {
    sentence:
      'Offsets and epochs of the metadata log are compared only as known or unknown (negative).',
    path: /(^DescribeQuorum.*\.(leaderEpoch|highWatermark|logEndOffset)|\.finalizedFeaturesEpoch)$/,
    general: known,
  },
  {
    sentence:
      'All timestamps from the time of the run count as equal. Timestamps that a case chooses ' +
      'lie outside that time, and are compared exactly.',
    path: /(Timestamp|TimeMs|\.timestamp)$/,
    general: (value, view) => {
      const aboutMs = Number(value) - view.startMs;
      return aboutMs >= -60_000 && Number(value) <= Date.now() + 60_000 ? 'now' : null;
    },
  },
  {
    sentence: 'If the cluster chose the replicas, only their number is compared.',
    path: /(?<!Share.*)\.(leaderId|replicaNodes|isrNodes)$/,
    general: (value, view, path) => {
      const topic = /topics\[(.*?)\]/.exec(path)?.[1] ?? '';
      if (view.placed.has(topic.replace(/^id of /, ''))) return null;
      if (Array.isArray(value)) return `${value.length} nodes`;
      return Number(value) >= 0 ? 'a node' : null;
    },
  },
  {
    sentence: 'Data paths are compared only as present or absent.',
    path: /configs\[log\.dirs?\]\.value$/,
    general: (value) => (value === null || value === '' ? null : 'a folder'),
  },
  {
    sentence: 'An ISR, a member’s topics and a share assignment are compared as sets.',
    path: /\.(isrNodes|subscribedTopicNames)$|ShareGroup.*\.assignment.*\.partitions$/,
    general: (value) => (Array.isArray(value) ? [...value].sort().join(',') : null),
  },
];

/** Rules that are not about one value. */
export const otherRules: readonly string[] = [
  'Array elements are matched by name, id or index, not by position.',
  'In a response about all topics or groups, only those of the case are compared.',
  'Compressed batches are compared by the offset and timestamp of each record and the first ' +
    '100 bytes of its key and value.',
  'The checksum, producer id and base sequence of a transactional or compressed batch are not ' +
    'compared. Nor is the time of a marker.',
];

export function generalForm(path: string, value: unknown, view: View): string {
  for (const rule of rules) {
    if (!rule.path.test(path)) continue;
    const general = rule.general(value, view, path);
    if (general !== null) return general;
  }
  return Array.isArray(value) ? `[${value.join(',')}]` : String(value);
}
