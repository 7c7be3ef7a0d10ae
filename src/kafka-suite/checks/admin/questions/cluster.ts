/** Which brokers there are, and how the quorum of controllers stands. */
import type { NodeId } from '../../../../base/ids.ts';
import { describeQuorumApi } from '../../../../kafka/protocol/apis/55-describe-quorum.ts';
import { describeClusterApi } from '../../../../kafka/protocol/apis/60-describe-cluster.ts';
import { differences, listed, type Question, type Said, type Truth } from './question.ts';

export const whichBrokers: Question = async ({ ask, brokers }, { cluster }) => {
  const nodes = cluster.nodes.map(({ config }) => config).filter(({ roles }) => roles.broker);
  const is = new Map([
    ['the cluster', String(nodes[0]?.clusterId)],
    ['the controller for clients', 'a broker'],
    ...nodes.map(({ nodeId, advertisedHost, brokerPort, rack }): [string, string] => [
      `broker ${nodeId}`,
      place(advertisedHost, brokerPort, rack),
    ]),
  ]);
  const found = brokers.map(async (broker) => {
    const answer = await ask(broker, describeClusterApi, {
      includeClusterAuthorizedOperations: false,
    });
    const { clusterId, controllerId } = answer;
    const isBroker = answer.brokers.some(({ brokerId }) => brokerId === controllerId);
    const told = new Map([
      ['the cluster', clusterId],
      ['the controller for clients', isBroker ? 'a broker' : `node ${controllerId}`],
      ...answer.brokers.map(({ brokerId, host, port, rack }): [string, string] => [
        `broker ${brokerId}`,
        place(host, port, rack),
      ]),
    ]);
    return differences(broker, told, is);
  });
  return (await Promise.all(found)).flat();
};

const place = (host: string, port: number, rack: string | null): string =>
  `${host}:${port}${rack === null ? '' : ` in rack ${rack}`}`;

type Replica = {
  readonly replicaId: NodeId;
  readonly logEndOffset: number;
  readonly lastCaughtUpTimestamp: number;
};

/** By the leader's clock: at rest a replica has all of the log again within its next fetches. */
const caughtUpWithinMs = 10_000;

/** Whichever broker is asked, the leader of the quorum answers. */
export const howTheQuorumStands: Question = async ({ ask, brokers }, truth) => {
  const found = brokers.map(async (broker) => {
    const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }];
    const answer = (await ask(broker, describeQuorumApi, { topics })).topics[0]?.partitions[0];
    if (answer === undefined) return [];
    const { currentVoters, highWatermark, leaderId, observers } = answer;
    const nowMs = currentVoters.find(({ replicaId }) => replicaId === leaderId);
    const isBehind = ({ lastCaughtUpTimestamp, logEndOffset }: Replica): boolean =>
      logEndOffset < highWatermark ||
      lastCaughtUpTimestamp < (nowMs?.lastCaughtUpTimestamp ?? 0) - caughtUpWithinMs;
    // What a disk had that was replaced is told of for a while, and waited for in vain.
    const isOld = ({ replicaId }: Replica): boolean => hasNewDisk(truth, replicaId);
    const behind = [...currentVoters, ...observers].filter((one) => isBehind(one) && !isOld(one));
    const idsOf = (replicas: readonly Replica[]) =>
      listed([...new Set(replicas.map((one) => one.replicaId))]);
    const told = new Map([
      ['the leader of the quorum', String(leaderId)],
      ['its epoch', String(answer.leaderEpoch)],
      ['voters', idsOf(currentVoters)],
      ['observers', idsOf(observers)],
      ['lagging nodes', idsOf(behind)],
    ]);
    const isCommitted = highWatermark > truth.view.newestApplied();
    told.set(
      'the committed metadata',
      isCommitted ? 'all applied metadata' : `below ${highWatermark}`,
    );
    return differences(broker, told, quorumOf(truth));
  });
  return (await Promise.all(found)).flat();
};

const hasNewDisk = ({ logs }: Truth, node: NodeId): boolean =>
  logs.storage.pastOf(node).replacements > 0;

function quorumOf(truth: Truth): Said {
  const { cluster, view } = truth;
  const others = cluster.nodes.map(({ config }) => config.nodeId);
  const voters = view.voters ?? cluster.voters;
  // A voter whose disk was replaced is none any more, and fetches as an observer (KIP-853).
  const isObserver = (id: NodeId): boolean => !voters.includes(id) || hasNewDisk(truth, id);
  return new Map([
    ['the leader of the quorum', String(view.controller)],
    ['its epoch', String(view.controllerEpoch)],
    ['voters', listed(voters)],
    ['observers', listed(others.filter(isObserver))],
    ['lagging nodes', 'none'],
    ['the committed metadata', 'all applied metadata'],
  ]);
}
