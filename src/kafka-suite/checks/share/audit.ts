/**
 * Verifies the administration of a share group whose members have closed: its lag, a reset of one
 * start offset, the refusals while it has a member, and its deletion.
 */
import { ShareConsumer, type ShareRecord } from '../../../kafka/client/share/share-consumer.ts';
import { deleteGroupsApi } from '../../../kafka/protocol/apis/42-delete-groups.ts';
import { alterShareGroupOffsetsApi } from '../../../kafka/protocol/apis/91-alter-share-group-offsets.ts';
import { deleteShareGroupOffsetsApi } from '../../../kafka/protocol/apis/92-delete-share-group-offsets.ts';
import { errorCode } from '../../../kafka/protocol/errors.ts';
import { topicOf } from '../../model/incarnations.ts';
import { Completion, isComplete } from '../../model/share/completion.ts';
import type { PartitionFacts } from '../../model/share/facts.ts';
import { sleep } from '../../workload/disruptions.ts';
import type { DescribedOffset, ShareInspector } from '../../workload/share/inspector.ts';

/** Returns the first problem, or null. */
export async function audit(
  inspector: ShareInspector,
  partition: PartitionFacts,
): Promise<string | null> {
  const { client, groupId } = inspector;
  const { topicId, index: partitionIndex, logs, group, records } = partition;
  const topicName = topicOf(logs.partition);
  // A member that has crashed stays in the group for its session.
  const soon = async (isSo: () => Promise<boolean> | boolean): Promise<boolean> => {
    for (let us = 0; us < group.sessionUs + 30_000_000; us += 250_000) {
      if (await isSo()) return true;
      await sleep(client.settings.host, 250_000);
    }
    return false;
  };
  const describe = async (): Promise<DescribedOffset | undefined> =>
    (await inspector.offsets()).find(
      (one) => one.topicId === topicId && one.partitionIndex === partitionIndex,
    );
  const completion = new Completion(partition);
  const startOffset =
    [...records.values()].findLast(
      (one) => one.deliveries.length > 0 && !completion.isAbsent(one.offset),
    )?.offset ?? 0;
  const topics = [{ topicName, partitions: [{ partitionIndex, startOffset }] }];
  const calls = {
    AlterShareGroupOffsets: async () =>
      (await inspector.ask(alterShareGroupOffsetsApi, { groupId, topics }))?.errorCode,
    DeleteShareGroupOffsets: async () =>
      (await inspector.ask(deleteShareGroupOffsetsApi, { groupId, topics }))?.errorCode,
    DeleteGroups: async () =>
      (await inspector.ask(deleteGroupsApi, { groupsNames: [groupId] }))?.results[0]?.errorCode,
  };

  let problem: string | null = null;
  await soon(async () => {
    problem = lagProblem(partition, await describe());
    return problem === null;
  });
  if (problem !== null) return problem;
  const isReset = async (): Promise<boolean> =>
    (await calls.AlterShareGroupOffsets()) === 0 && (await describe())?.startOffset === startOffset;
  if (!(await soon(isReset))) return `the start offset could not be set to ${startOffset}`;

  let first: ShareRecord | undefined;
  const consumer = new ShareConsumer(client, {
    groupId,
    topics: [topicName],
    maxWaitMs: 250,
    maxRecords: 500,
    shareAcquireMode: 0,
    acknowledgesSeparately: () => false,
    onRecords([one]) {
      if (one!.index === partitionIndex) first ??= one;
    },
  });
  const isGone = (): boolean => completion.isAbsent(startOffset);
  await soon(() => consumer.membership.epoch > 0 && (first !== undefined || isGone()));
  if (!isGone() && (first?.offset !== startOffset || first.deliveryCount !== 1))
    return `after a reset to ${startOffset}, a member got ${first ? `delivery ${first.deliveryCount} of offset ${first.offset}` : 'nothing'}`;
  for (const [api, call] of Object.entries(calls))
    if (!(await soon(async () => (await call()) === errorCode.nonEmptyGroup)))
      return `${api} was not refused while the group had a member`;
  await consumer.close();

  if (
    !(await soon(async () => (await calls.DeleteShareGroupOffsets()) === 0 && !(await describe())))
  )
    return 'its offsets could not be deleted';
  const isDeleted = await soon(
    async () => (await calls.DeleteGroups()) === errorCode.groupIdNotFound,
  );
  return isDeleted ? null : 'the group could not be deleted';
}

/** The lag counts the offsets from the start offset on that are not complete (KIP-1226). */
export function lagProblem(
  partition: PartitionFacts,
  described: Pick<DescribedOffset, 'startOffset' | 'lag'> | undefined,
): string | null {
  if (described === undefined) return 'DescribeShareGroupOffsets has no start offset';
  const completion = new Completion(partition);
  let [least, most] = [0, 0];
  for (let offset = described.startOffset; offset < partition.logs.committed.end; offset++) {
    const writes =
      partition.records.get(offset)?.writes.filter(({ batch }) => isComplete(batch)) ?? [];
    if (writes.length === 0 && completion.sinceUs(offset) === Infinity) least++;
    if (!writes.some(({ of }) => of.code === 0)) most++;
  }
  const { lag } = described;
  return least <= lag && lag <= most
    ? null
    : `its lag is ${lag}, and ${least} to ${most} records are not complete`;
}
