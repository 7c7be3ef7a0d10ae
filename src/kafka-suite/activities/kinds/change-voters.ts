import * as z from 'zod';
import { type NodeId, zeroUuid } from '../../../base/ids.ts';
import { pickOne } from '../../../base/pick.ts';
import type { QuorumDescription, QuorumReplica } from '../../../kafka/client/admin/quorum.ts';
import { ClientError } from '../../../kafka/client/errors.ts';
import { activityKind } from '../activity.ts';
import type { AdministratorActor } from '../actors.ts';

const changes = ['add', 'remove'] as const;
const options = { timeoutMs: 4_000 };
const againMs = 500;
/** A voter counts as healthy if it had the whole log this recently. */
const caughtUpWithinMs = 3_000;

export const changeVoters = activityKind({
  name: 'change-voters',
  does: 'the admin client adds the controller with id `node` to the voters, or removes it (`change`), and retries until that is committed. Without `node` it adds the observing controller with the highest id, or removes the leader. It removes a voter only while a majority of the others is caught up',
  by: 'administrator',
  fields: { change: z.enum(changes), node: z.int().min(0).optional() },
  needsSpareControllers: true,
  generate: (random) => ({ change: pickOne(changes, random) }),
  async run({ change, node: wanted }, actor) {
    const about = { change, node: wanted ?? null };
    await actor.perform({ kind: 'change-voters', about }, async () => {
      let node: NodeId | undefined = wanted;
      for (; ; await actor.wait(againMs)) {
        const quorum = await actor.admin.describeQuorum(options).catch(ignoreClientError);
        if (quorum === null) continue;
        const leader = replicaOf(quorum.leaderId, [...quorum.voters, ...quorum.observers]);
        if (leader?.directoryId === zeroUuid) throw impossible('the client is too old');
        // Until the leader's whole log is committed, the voters that it lists may be reverted.
        if (leader === undefined || quorum.highWatermark < leader.logEndOffset) continue;
        node ??= change === 'remove' ? quorum.leaderId : spareOf(quorum, actor);
        if ((replicaOf(node, quorum.voters) !== undefined) === (change === 'add')) return { node };
        const request =
          change === 'add' ? add(node, quorum, actor) : remove(node, quorum, leader, actor);
        await request?.catch(ignoreClientError);
      }
    });
  },
});

function ignoreClientError(error: unknown): null {
  if (error instanceof ClientError) return null;
  throw error;
}

const impossible = (why: string): ClientError =>
  new ClientError('invalid-argument', `the voters cannot be changed: ${why}`);

/** A node whose disk was replaced is listed once for each disk. */
const replicaOf = (node: NodeId, replicas: readonly QuorumReplica[]): QuorumReplica | undefined =>
  replicas
    .filter(({ nodeId }) => nodeId === node)
    .sort((a, b) => b.lastCaughtUpMs - a.lastCaughtUpMs)[0];

function spareOf({ voters }: QuorumDescription, { controllers }: AdministratorActor): NodeId {
  const spare = controllers.findLast(({ id }) => replicaOf(id, voters) === undefined);
  if (spare === undefined) throw impossible('every controller is a voter');
  return spare.id;
}

/** Null if the node does not fetch from this leader yet. */
function add(
  node: NodeId,
  { observers }: QuorumDescription,
  { admin, controllers }: AdministratorActor,
): Promise<void> | null {
  const controller = controllers.find(({ id }) => id === node);
  if (controller === undefined) throw impossible(`node ${node} is not a controller`);
  const observer = replicaOf(node, observers);
  if (observer === undefined) return null;
  return admin.addVoter({ ...observer, ...controller.address }, options);
}

/** Null while the other voters could not go on alone. */
function remove(
  node: NodeId,
  { voters, observers }: QuorumDescription,
  leader: QuorumReplica,
  { admin }: AdministratorActor,
): Promise<void> | null {
  const others = voters.filter(({ nodeId }) => nodeId !== node);
  const isMajority = (some: readonly QuorumReplica[]): boolean => 2 * some.length > others.length;
  // A voter whose id also fetches as an observer has lost its disk, and never catches up.
  const intact = others.filter(({ nodeId }) => replicaOf(nodeId, observers) === undefined);
  if (!isMajority(intact)) throw impossible('too few voters would be left');
  const recentMs = leader.lastCaughtUpMs - caughtUpWithinMs;
  if (!isMajority(intact.filter(({ lastCaughtUpMs }) => lastCaughtUpMs > recentMs))) return null;
  return admin.removeVoter(replicaOf(node, voters) as QuorumReplica, options);
}
