import * as z from 'zod';
import { pickOne } from '../../../base/pick.ts';
import { ClientError } from '../../../kafka/client/errors.ts';
import { nobody } from '../../../kafka/client/group/member/membership.ts';
import type { OffsetToCommit } from '../../../kafka/client/group/offset-requests.ts';
import { offsetsTopic, transactionsTopic } from '../../../kafka/metadata/internal-topics.ts';
import { activityKind, topicName } from '../activity.ts';
import type { ConsumerActor } from '../actors.ts';
import { onClient } from '../on-client.ts';

/** No group of a scenario can have this name. */
const group = 'no members';
/** What a transaction has beside the time that it is meant to stay open. */
const spareMs = 2_000;

const transactionSchema = z.strictObject({
  openMs: z.int().min(0).max(10_000),
  ends: z.enum(['commit', 'abort', 'never']),
  fetches: z.boolean().optional(),
});

export const commitAlone = activityKind({
  name: 'commit-alone',
  does: 'a consumer without group membership commits `offset` for all partitions of `topic`, as with manual assignment. With `transaction`, the commit is in a transaction that stays open for `openMs`. `ends` is `commit`, `abort` or `never` (the producer disappears). With `fetches`, it asks for the stable offsets while the transaction is open',
  by: 'consumer',
  ofGroups: true,
  weight: 3,
  fields: { topic: topicName, offset: z.int().min(0), transaction: transactionSchema.optional() },
  generate(random, { consumers, coordinators, topics }) {
    if (consumers === 0) return null;
    const plain = {
      ...onClient('c', consumers, random),
      topic: pickOne(topics, random).name,
      offset: random.int(1_000_000),
    };
    const mayTransact = coordinators.some(({ name }) => name === transactionsTopic);
    if (!mayTransact || random.int(3) === 0) return plain;
    const openMs = pickOne([0, 300, 3_000], random);
    const ends = pickOne(['commit', 'commit', 'abort', 'never'] as const, random);
    return { ...plain, transaction: { openMs, ends, fetches: true } };
  },
  consequences: ({ topic, transaction }) => ({
    needs: topic,
    coordinatedIn: transaction === undefined ? [offsetsTopic] : [offsetsTopic, transactionsTopic],
  }),
  async run({ topic, offset, transaction }, actor) {
    const read = actor.partitions.filter((each) => each.topic === topic);
    if (read.length === 0) return;
    const offsets = read.map(({ partition }) => ({ topic, partition, offset }));
    const ends = transaction?.ends ?? null;
    const about = { group, topic, partitions: read.length, offset, ends };
    await actor.perform({ kind: 'commit-alone', about }, (options) =>
      transaction === undefined
        ? actor.client.groupAdmin().alterConsumerGroupOffsets(group, offsets, options)
        : transact(actor, offsets, transaction),
    );
  },
});

/** Fences the one before, should that still be open. */
async function transact(
  { client, name, wait }: ConsumerActor,
  offsets: readonly OffsetToCommit[],
  { ends, fetches, openMs }: z.output<typeof transactionSchema>,
): Promise<void> {
  const producer = client.transactionalProducer({
    transactionalId: name,
    transactionTimeoutMs: openMs + spareMs,
    maxBlockMs: spareMs,
  });
  try {
    await producer.initTransactions();
    producer.beginTransaction();
    await producer.sendOffsets(offsets, { groupId: group, member: nobody });
    if (fetches === true) await fetchWhileOpen(client, offsets);
    await wait(openMs);
    if (ends === 'commit') await producer.commitTransaction();
    if (ends === 'abort') await producer.abortTransaction();
  } finally {
    producer.abort();
  }
}

/** The coordinator must not return the offsets, so this runs into its timeout. */
async function fetchWhileOpen(
  client: ConsumerActor['client'],
  offsets: readonly OffsetToCommit[],
): Promise<void> {
  try {
    await client.groupAdmin().listConsumerGroupOffsets(group, offsets, { timeoutMs: 200 });
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
  }
}
