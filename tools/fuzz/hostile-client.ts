/**
 * A client that knows the protocol and listens to the answers, so that it gets as far as any: into
 * groups, transactions and logs. But it calls the APIs in no sensible order, and now and then a
 * field has a value from the edge of its range. Frames that are mutated blindly end at the first
 * check of a handler; these reach what lies behind the last.
 */
import type { RandomStream } from '../../src/host/random.ts';
import {
  encodeAssignment,
  encodeSubscription,
} from '../../src/kafka/client/group/consumer-protocol.ts';
import { brokerConfigs } from '../../src/kafka/metadata/broker-configs.ts';
import { groupConfigs } from '../../src/kafka/metadata/group-configs.ts';
import { topicConfigs } from '../../src/kafka/metadata/topic-configs.ts';
import { errorCode } from '../../src/kafka/protocol/errors.ts';
import type { Api, Field } from '../../src/kafka/protocol/schema.ts';
import { compressions } from '../../src/kafka/records/batch.ts';
import { buildBatch } from '../../src/kafka/records/builder.ts';
import { FrameSource } from './frames.ts';
import { mutate, mutateBatch } from './mutations.ts';

export interface Surroundings {
  readonly topics: readonly { readonly name: string; readonly topicId: string }[];
  readonly brokers: readonly number[];
  readonly wallMs: number;
}

export interface Call {
  readonly api: Api;
  readonly version: number;
  readonly body: Record<string, unknown>;
}

/** What each kind of client mostly calls; a name that stands twice is twice as likely. */
const habits = [
  'JoinGroup JoinGroup SyncGroup SyncGroup Heartbeat OffsetCommit OffsetFetch Produce',
  'ConsumerGroupHeartbeat ConsumerGroupHeartbeat OffsetCommit ConsumerGroupDescribe Fetch',
  'InitProducerId AddPartitionsToTxn Produce Produce AddOffsetsToTxn TxnOffsetCommit EndTxn',
  'Produce Produce Fetch ListOffsets IncrementalAlterConfigs DeleteRecords',
].map((names) => names.split(' '));

/** Fields of answers that later requests repeat, by the name that they are kept under. */
const echoed: Readonly<Record<string, string>> = {
  memberId: 'memberId',
  generationId: 'epoch',
  memberEpoch: 'epoch',
  generationIdOrMemberEpoch: 'epoch',
  producerId: 'producerId',
  producerEpoch: 'producerEpoch',
  sessionId: 'sessionId',
};

const configsByResource = new Map([
  [2, topicConfigs],
  [4, brokerConfigs],
  [32, groupConfigs],
] as [number, readonly { readonly name: string }[]][]);
const configValues =
  '0 1 2 -1 100 1000 2147483647 9223372036854775807 0.5 true false compact delete zstd LogAppendTime';

export class HostileClient {
  readonly #random: RandomStream;
  readonly #source: FrameSource;
  readonly #number: number;
  readonly #heard = new Map<string, unknown>();
  #around: Surroundings = { topics: [], brokers: [], wallMs: 0 };
  #topic = { name: '', topicId: '' };
  #api = '';
  #resourceType = 2;
  #sequence = 0;
  /** One field in so many of the request at hand is odd. */
  #oneIn = 1;

  constructor(random: RandomStream, number: number) {
    this.#random = random;
    this.#number = number;
    this.#source = new FrameSource(random, (name, field, parent) =>
      random.int(this.#oneIn) === 0 ? undefined : this.#usual(name, field, parent),
    );
  }

  next(served: readonly Api[], around: Surroundings): Call {
    const name = this.#pick(habits[this.#number % habits.length]!);
    const isHabit = this.#random.int(4) > 0;
    const api = isHabit ? served.find((one) => one.name === name)! : this.#pick(served);
    const version = api.minVersion + this.#random.int(api.maxVersion - api.minVersion + 1);
    this.#around = around;
    this.#topic = this.#pick(around.topics);
    this.#api = api.name;
    this.#oneIn = this.#pick([1000, 1000, 20, 8]);
    return { api, version, body: this.#source.body(api, version) };
  }

  hear({ api }: Call, answer: Record<string, unknown>): void {
    const { errorCode: code = errorCode.none } = answer;
    if (code === errorCode.unknownMemberId || code === errorCode.fencedMemberEpoch) {
      this.#heard.delete('memberId');
      this.#heard.delete('epoch');
    }
    if (code !== errorCode.none && code !== errorCode.memberIdRequired) return;
    if (api.name === 'InitProducerId') this.#sequence = 0;
    for (const [name, value] of Object.entries(answer)) {
      const kept = echoed[name];
      if (kept !== undefined && value !== null && value !== -1) this.#heard.set(kept, value);
    }
  }

  #usual(name: string, field: Field, parent: string): unknown {
    const heard = this.#heard.get(echoed[name] ?? '');
    if (heard !== undefined && this.#random.int(20) > 0) return heard;
    switch (field.type) {
      case 'array':
        if (name === 'deletions' && this.#random.int(2) === 0) return [];
        // Who joins owns nothing.
        return name === 'topicPartitions' && !this.#heard.get('epoch') ? [] : undefined;
      case 'string':
        return this.#text(name, parent);
      case 'uuid':
        return this.#topic.topicId;
      case 'bytes':
        return this.#consumerBytes(name);
      case 'records':
        return this.#batch();
      case 'float64':
        return 100_000;
      case 'int8':
      case 'int16':
      case 'int32':
      case 'int64':
        return this.#integer(name);
      default:
        return undefined;
    }
  }

  #text(name: string, parent: string): unknown {
    const own = this.#number;
    if (parent === 'ops') return this.#pick(['producer_byte_rate', 'consumer_byte_rate']);
    if (/^group(Ids?|s|sNames)$/.test(name)) return `group-${own % 3}`;
    if (/^(transactionalIds?|key|coordinatorKeys)$/.test(name)) return `txn-${own % 3}`;
    if (/instanceId/i.test(name)) return own % 5 === 0 ? `instance-${own % 2}` : null;
    if (name === 'memberId') return this.#api === 'JoinGroup' ? '' : `member-${own}`;
    if (name === 'entityType') return this.#pick(['user', 'user', 'client-id', 'ip']);
    if (name === 'entityName' || name === 'match') return 'limited';
    if (name === 'principal') return 'User:limited';
    if (name === 'host') return '*';
    if (parent === 'upsertions') return `user-${this.#random.int(50)}`;
    if (name === 'protocolType') return 'consumer';
    if (parent === 'protocols' || /protocolName|serverAssignor/.test(name)) return 'range';
    if (name === 'subscribedTopicRegex') return this.#pick([null, null, null, 'fuzz-.*', '(a*)*']);
    if (name === 'value') return this.#pick(configValues.split(' '));
    if (name === 'feature') return this.#pick(['transaction.version', 'group.version']);
    if (name === 'path') return this.#pick(['/data', '/data-2']);
    if (parent === 'configs') return this.#pick(configsByResource.get(this.#resourceType)!).name;
    if (name === 'resourceName' && this.#resourceType !== 2) {
      return this.#resourceType === 4 ? this.#pick(['', '1']) : `group-${own % 3}`;
    }
    return /name|topic/i.test(name) ? this.#topic.name : null;
  }

  #integer(name: string): number | undefined {
    if (/Acls$/.test(this.#api))
      return name === 'patternType' ? this.#pick([3, 4]) : this.#pick([2, 3]);
    if (name === 'iterations') return 4096;
    if (name === 'mechanism') return this.#pick([1, 2]);
    if (name === 'resourceType') {
      this.#resourceType = this.#pick([2, 2, 2, 4, 32]);
      return this.#resourceType;
    }
    if (/^(brokerIds|replicas)$/.test(name)) return this.#pick(this.#around.brokers);
    if (/^(session|rebalance|transaction)TimeoutMs$/.test(name)) return 6000;
    if (/^(producer|replica)|eaderEpoch$|^lastFetched|^generation|^retention/.test(name)) return -1;
    if (/Bytes$/.test(name)) return this.#pick([1, 1000, 1_000_000]);
    if (/^(index|partition.*|isolationLevel|keyType|sessionEpoch)$/.test(name)) {
      return this.#random.int(2);
    }
    if (name === 'acks') return this.#pick([1, -1]);
    if (name === 'timestamp') return this.#pick([-1, -2, -3, -4, -5, this.#around.wallMs]);
    return /^(memberEpoch|sessionId)$/.test(name) ? 0 : this.#random.int(4);
  }

  #consumerBytes(name: string): Uint8Array {
    const { name: topic } = this.#topic;
    const partitions = [{ topic, partitions: [this.#random.int(2)] }];
    const subscription = { topics: [topic], userData: null, generation: -1, rack: null };
    const bytes =
      name === 'assignment'
        ? encodeAssignment({ partitions, userData: null })
        : encodeSubscription({ ...subscription, ownedPartitions: partitions });
    return this.#random.int(this.#oneIn) < 2 ? mutate(this.#random, bytes, 0) : bytes;
  }

  #batch(): Uint8Array {
    const random = this.#random;
    const producerId = this.#heard.get('producerId') as number | undefined;
    const record = () => ({
      timestamp: this.#around.wallMs,
      key: Uint8Array.of(random.int(4)),
      value: random.int(8) === 0 ? null : new Uint8Array(random.int(100)),
      headers: random.int(5) === 0 ? [{ key: 'h', value: null }] : [],
    });
    const batch = buildBatch({
      records: Array.from({ length: 1 + random.int(2) }, record),
      compression: random.int(3) === 0 ? this.#pick(compressions) : 'none',
      ...(producerId !== undefined && {
        producerId,
        producerEpoch: this.#heard.get('producerEpoch') as number,
        baseSequence: random.int(2) * random.int(++this.#sequence),
        transactional: random.int(8) > 0,
      }),
    });
    return random.int(this.#oneIn) < 6 ? mutateBatch(random, batch) : batch;
  }

  #pick<T>(from: readonly T[]): T {
    return from[this.#random.int(from.length)]!;
  }
}
