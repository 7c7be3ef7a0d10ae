/** The requests to a transaction coordinator and their results, in one shape for all APIs. */
import type { Micros, NodeId } from '../../../../base/ids.ts';
import { offsetsTopic } from '../../../../kafka/metadata/internal-topics.ts';
import type { initProducerIdApi } from '../../../../kafka/protocol/apis/22-init-producer-id.ts';
import type { addPartitionsToTxnApi } from '../../../../kafka/protocol/apis/24-add-partitions-to-txn.ts';
import type { endTxnApi } from '../../../../kafka/protocol/apis/26-end-txn.ts';
import { errorCode } from '../../../../kafka/protocol/errors.ts';
import type { RequestOf, ResponseInput } from '../../../../kafka/protocol/schema.ts';
import type { RpcMessage } from '../../../model/events.ts';
import { topicOf } from '../../../model/incarnations.ts';

export const coordinatorApis = [
  'InitProducerId',
  'AddPartitionsToTxn',
  'AddOffsetsToTxn',
  'EndTxn',
] as const;

export interface Identity {
  readonly producerId: number;
  readonly producerEpoch: number;
}

/** A request about one transactional id. A producer that starts has the id and epoch −1. */
export interface CoordinatorRequest extends Identity {
  readonly api: string;
  readonly atUs: Micros;
  readonly node: NodeId;
  readonly transactionalId: string;
  readonly action: 'init' | 'add' | 'verify' | 'commit' | 'abort';
  /** The transaction protocol; 2 is KIP-890. */
  readonly protocol: 1 | 2;
  /** AddOffsetsToTxn has the name of the offsets topic instead of a partition. */
  readonly partitions: readonly string[];
  /** Only InitProducerId has one. */
  readonly timeoutMs: number;
}

export interface Result extends Identity {
  readonly code: number;
}

export const isSame = (a: Identity, b: Identity): boolean =>
  a.producerId === b.producerId && a.producerEpoch === b.producerEpoch;

/** Whether an entry of a request's `partitions` refers to `partition`. */
export const refersTo = (entry: string, partition: string): boolean =>
  entry === partition || (entry === offsetsTopic && topicOf(partition) === offsetsTopic);

type Add = RequestOf<typeof addPartitionsToTxnApi>;
type Body = Add & RequestOf<typeof initProducerIdApi> & RequestOf<typeof endTxnApi>;

const firstAddOfLeaders = 4;
const firstEndOfSecondProtocol = 5;

const namesOf = (topics: Add['topics']): string[] =>
  topics.flatMap(({ name, partitions }) => partitions.map((index) => `${name}-${index}`));

/** A leader's AddPartitionsToTxn holds several. An idempotent producer's InitProducerId has none. */
export function requestsIn(message: RpcMessage): CoordinatorRequest[] {
  const { api, atUs, version = 0 } = message;
  const body = message.request as Body;
  const { transactionalId, producerId, producerEpoch } = body;
  const base = {
    ...{ api, atUs, node: message.node!, transactionalId, producerId, producerEpoch },
    ...({ protocol: 1, partitions: [], timeoutMs: 0 } as const),
  };
  if (api === 'InitProducerId')
    return transactionalId
      ? [{ ...base, action: 'init', timeoutMs: body.transactionTimeoutMs }]
      : [];
  if (api === 'AddOffsetsToTxn') return [{ ...base, action: 'add', partitions: [offsetsTopic] }];
  if (api === 'EndTxn') {
    const protocol = version >= firstEndOfSecondProtocol ? 2 : 1;
    return [{ ...base, action: body.committed ? 'commit' : 'abort', protocol }];
  }
  if (version < firstAddOfLeaders)
    return [{ ...base, action: 'add', partitions: namesOf(body.topics) }];
  return body.transactions.map(({ topics, verifyOnly, ...producer }) => ({
    ...{ ...base, ...producer, partitions: namesOf(topics) },
    action: verifyOnly ? 'verify' : 'add',
    protocol: verifyOnly ? 1 : 2,
  }));
}

/** The results for the request at `index` of `requestsIn`: one for each partition, or just one. */
export function resultsIn({ api, answer }: RpcMessage, index: number): Result[] {
  const none = { producerId: -1, producerEpoch: -1 };
  if (api !== 'AddPartitionsToTxn') {
    const body = answer as ResponseInput<typeof endTxnApi>;
    const { errorCode: code, producerId = -1, producerEpoch = -1 } = body;
    return [{ code, producerId, producerEpoch }];
  }
  const body = answer as ResponseInput<typeof addPartitionsToTxnApi>;
  const topics = body.resultsByTransaction?.[index]?.topicResults ?? body.resultsByTopic ?? [];
  const codes = topics.flatMap(({ resultsByPartition }) => resultsByPartition);
  if (codes.length === 0) return [{ ...none, code: body.errorCode ?? errorCode.none }];
  return codes.map(({ partitionErrorCode: code }) => ({ ...none, code }));
}
