/**
 * Verifies that OffsetFetch returns the newest offset that its coordinator has replicated, with the
 * leader epoch and metadata of its commit. It does not verify that this node is still the
 * coordinator, which `commits.ts` does.
 */
import { atRisk, skipped } from '../../../../base/mark.ts';
import type { EventHandlers } from '../../../../harness/check/channel.ts';
import type { offsetCommitApi } from '../../../../kafka/protocol/apis/08-offset-commit.ts';
import type { RequestOf } from '../../../../kafka/protocol/schema.ts';
import type { KafkaEvents, RpcMessage } from '../../../model/events.ts';
import { type Fetched, fetchedOffsets } from '../../../model/groups/fetched.ts';
import { topicOf } from '../../../model/incarnations.ts';
import type { CheckContext } from '../../definition.ts';
import { offsetChangedMeanwhile, topicReplaced } from '../excuses.ts';
import { fetchReturnsCommitted } from './properties.ts';

export function fetchedOffsetsWatch({
  groups,
  report,
  served,
}: CheckContext): EventHandlers<KafkaEvents> {
  /** Each combination that was committed. A request may name its topic only by id. */
  const committed = new Set<string>();
  const received = new WeakMap<object, number>();
  const noteCommit = ({ request }: RpcMessage): void => {
    const { groupId, topics } = request as RequestOf<typeof offsetCommitApi>;
    for (const one of topics.flatMap(({ partitions }) => partitions)) {
      const { committedLeaderEpoch: leaderEpoch, committedOffset: offset } = one;
      const [index, metadata] = [one.partitionIndex, one.committedMetadata ?? ''];
      committed.add(keyOf({ group: groupId, index, offset, leaderEpoch, metadata }));
    }
  };
  const whyWrong = (
    one: Fetched,
    known: { readonly offset: number } | undefined,
  ): string | null => {
    if (known !== undefined) atRisk(fetchReturnsCommitted);
    const offset = known?.offset ?? -1;
    if (offset !== one.offset) return `its newest replicated offset is ${offset}`;
    return offset < 0 || committed.has(keyOf(one)) ? null : 'no commit had its epoch and metadata';
  };
  return {
    'receive OffsetCommit': noteCommit,
    'receive TxnOffsetCommit': noteCommit,
    'receive OffsetFetch': ({ atUs, node, request }) =>
      void received.set(request as object, served.now(node!, atUs).order),
    'response OffsetFetch'(message) {
      for (const one of fetchedOffsets(message)) {
        const known = served.find(message.node!, one.group)?.offsets.get(one.partition);
        // A fault can delay the response after it was built.
        if (known !== undefined && known.order > (received.get(message.request as object) ?? -1)) {
          skipped(fetchReturnsCommitted, offsetChangedMeanwhile);
          continue;
        }
        const why = whyWrong(one, known);
        if (why === null) continue; // holds
        const { group, offset, partition } = one;
        const [atUs, node] = [message.atUs, message.node!];
        const isReplaced = offset < 0 && groups.deletedTopics.has(topicOf(partition));
        report(fetchReturnsCommitted, {
          about: { node, group, partition, offset, why },
          ...{ atUs, partition, excusedBy: isReplaced ? topicReplaced : null },
          evidence: [{ is: 'answer', atUs, node, api: 'OffsetFetch', says: { ...one } }],
        });
      }
    },
  };
}

const keyOf = ({
  group,
  index,
  offset,
  leaderEpoch,
  metadata,
}: Omit<Fetched, 'partition'>): string =>
  `${index} ${offset} ${leaderEpoch} ${group.length} ${group}${metadata}`;
