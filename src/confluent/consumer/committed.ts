/** The result of the addon's `committed`. */
import type { Micros } from '../../base/ids.ts';
import type { Committer } from '../../kafka/client/group/committer.ts';
import type { OffsetToCommit } from '../../kafka/client/group/offset-requests.ts';
import { keyOf, type TopicPartition } from '../../kafka/client/group/topic-partition.ts';
import { errorCode } from '../../kafka/protocol/errors.ts';
import { codeOf, textOfCode } from '../errors.ts';
import { partitionForJs } from '../partitions.ts';

/** A partition of a denied topic has an Error in its place. */
export async function committedOffsets(
  committer: Committer,
  partitions: readonly TopicPartition[],
  timeoutUs: Micros,
): Promise<object[]> {
  try {
    const found = await new Promise<readonly OffsetToCommit[]>((resolve, reject) =>
      // The response must not overtake a commit that was requested before.
      committer.whenIdle(() =>
        committer.fetch(partitions, timeoutUs, (offsets, error) =>
          offsets === null ? reject(error) : resolve(offsets),
        ),
      ),
    );
    const byKey = new Map(
      found.filter(({ offset }) => offset >= 0).map((one) => [keyOf(one), one]),
    );
    return partitions.map(({ topic, partition }) =>
      partitionForJs(byKey.get(keyOf({ topic, partition })) ?? { topic, partition }),
    );
  } catch (error) {
    const code = codeOf(error);
    if (code !== errorCode.topicAuthorizationFailed) throw error;
    if (partitions.length === 1) return [new Error(textOfCode(code))];
    // Our client fails the whole request, and does not say for which partition.
    const each = partitions.map((one) => committedOffsets(committer, [one], timeoutUs));
    return (await Promise.all(each)).flat();
  }
}
