/**
 * TxnOffsetCommit, versions 0–6.
 * - The offsets take effect with the transaction. The coordinator of that is asked first whether it
 *   is open and the group in it.
 * - A member is checked by its generation and id where it names them (KIP-447): ILLEGAL_GENERATION,
 *   UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID.
 * - A partition that nobody knows is UNKNOWN_TOPIC_OR_PARTITION, a note beyond
 *   offset.metadata.max.bytes OFFSET_METADATA_TOO_LARGE; the others are taken all the same.
 * 3: generation and member; 4: TRANSACTION_ABORTABLE, before it INVALID_TXN_STATE; 5: the group is
 * added to the transaction where it is not in it (KIP-890); 6: topic ids and UNKNOWN_TOPIC_ID, and
 * GROUP_ID_NOT_FOUND and STALE_MEMBER_EPOCH in place of ILLEGAL_GENERATION (KIP-1319).
 */

import type { PartitionCommit } from '../../group/committer.ts';
import { commitOffsets } from '../../group/offset-commit.ts';
import type { Shard } from '../../group/shard.ts';
import { offsetsTopic } from '../../metadata/internal-topics.ts';
import { txnOffsetCommitApi } from '../../protocol/apis/28-txn-offset-commit.ts';
import { errorCode } from '../../protocol/errors.ts';
import { byProtocol } from '../../replication/contract.ts';
import type { Request } from '../../rpc/contract.ts';
import { serve } from '../../rpc/served-api.ts';
import type { BrokerContext, BrokerHandler } from '../context.ts';

const firstWithAbortable = 4;
const firstOfSecondProtocol = 5;
const firstWithTopicIds = 6;

const handleTxnOffsetCommit: BrokerHandler<typeof txnOffsetCommitApi> = (context, request) => {
  const { body } = request;
  const { topicsById, topicsByName } = context.image;
  const byId = request.version >= firstWithTopicIds;
  const partitions: PartitionCommit[] = [];
  const problems = body.topics.map(({ name, topicId, partitions: asked }) => {
    const topic = byId ? topicsById.get(topicId) : topicsByName.get(name);
    return asked.map((part) => {
      if (byId && topic === undefined) return errorCode.unknownTopicId;
      if (topic?.partitions[part.partitionIndex] === undefined) {
        return errorCode.unknownTopicOrPartition;
      }
      const metadata = part.committedMetadata ?? '';
      if (metadata.length > context.config.settings.offsetMetadataMaxBytes) {
        return errorCode.offsetMetadataTooLarge;
      }
      partitions.push({
        topic: topic.name,
        topicId: topic.id,
        partition: part.partitionIndex,
        offset: part.committedOffset,
        leaderEpoch: part.committedLeaderEpoch,
        metadata,
      });
      return errorCode.none;
    });
  });
  const answer = request.guard((code: number): void => {
    const topics = body.topics.map(({ name, topicId, partitions: asked }, at) => ({
      name,
      topicId,
      partitions: asked.map(({ partitionIndex }, index) => ({
        partitionIndex,
        errorCode: problems[at]?.[index] || code,
      })),
    }));
    request.respond({ topics });
  });
  const shard = context.groups.shardOf(body.groupId);
  if (typeof shard === 'number') answer(shard);
  else commit(context, request, shard, partitions, answer);
};

function commit(
  context: BrokerContext,
  { body, version }: Request<typeof txnOffsetCommitApi>,
  shard: Shard,
  partitions: readonly PartitionCommit[],
  answer: (code: number) => void,
): void {
  const { generationId: generation, groupId, groupInstanceId, memberId } = body;
  const { producerEpoch, producerId, transactionalId } = body;
  const by = { memberId, groupInstanceId, generation };
  const transaction = { producerId, producerEpoch };
  const work = { group: groupId, by, retentionMs: -1, partitions, transaction };
  if (partitions.length === 0) {
    answer(errorCode.none);
    return;
  }
  const own = { topic: offsetsTopic, index: shard.index };
  const known = shard.verificationOf(transaction);
  const adds = version >= firstOfSecondProtocol;
  const verified = known && byProtocol(known, adds);
  const go = (): void => {
    const verifiedWork = { ...work, transaction: { ...transaction, verified } };
    commitOffsets(context.host, shard, verifiedWork, (code) => {
      const isAbsent = code === errorCode.groupIdNotFound && !shard.groups.has(work.group);
      const isNewer = isAbsent || code === errorCode.staleMemberEpoch;
      answer(isNewer && version < firstWithTopicIds ? errorCode.illegalGeneration : code);
    });
  };
  if (verified === undefined) go();
  else {
    const asked = { transactionalId, producerId, producerEpoch, adds, partitions: [own] };
    context.verifier.verify(asked, (codeOf) => {
      const code = codeOf(own);
      if (code === errorCode.none) go();
      else if (code === errorCode.transactionAbortable && version < firstWithAbortable)
        answer(errorCode.invalidTxnState);
      else answer(toldOfVerification.get(code) ?? code);
    });
  }
}

/** What older clients take as a reason to ask again, or to stop. */
const toldOfVerification: ReadonlyMap<number, number> = new Map([
  [errorCode.networkException, errorCode.coordinatorLoadInProgress],
  [errorCode.notCoordinator, errorCode.coordinatorLoadInProgress],
  [errorCode.coordinatorNotAvailable, errorCode.coordinatorLoadInProgress],
  [errorCode.producerFenced, errorCode.invalidProducerEpoch],
]);

export const servedTxnOffsetCommit = serve(txnOffsetCommitApi, [0, 6], handleTxnOffsetCommit);
