/**
 * Faults in what clients say with their coordinators. A rebalance or the end of a transaction is
 * over in milliseconds, and a fault at some time hardly ever meets one: so one client is upset, and
 * others come at the steps that follow from that.
 */
import { pickOne } from '../../../base/pick.ts';
import type { RandomStream } from '../../../host/random.ts';
import { type GroupProtocol, groupsOf, type HasGroups } from '../../../kafka-suite/config/group.ts';
import type { HasShareGroups } from '../../../kafka-suite/config/share-group.ts';
import type { AnyFaultKind } from '../../../kafka-suite/faults/kind.ts';
import { type SightName, sightOf } from '../../../kafka-suite/faults/sights.ts';
import type { Trigger } from '../../../kafka-suite/faults/trigger.ts';
import type { ClusterTopology } from '../../../kafka-suite/model/topology.ts';

export interface Dialogue {
  readonly clients: readonly string[];
  /** Targets: all of those clients at once, and whom they speak to. */
  readonly everybody: string;
  readonly coordinator: string;
  readonly apis: readonly string[];
  readonly sights: readonly SightName[];
}

/** A fault whose kind is still to be generated, among those that `fits` takes. */
export interface Blow {
  readonly target: string;
  readonly when?: Trigger;
  readonly api?: string;
  readonly durationMs?: number;
  fits(kind: AnyFaultKind): boolean;
}

const steps: Record<GroupProtocol | 'share' | 'transactions', Pick<Dialogue, 'apis' | 'sights'>> = {
  classic: {
    apis: ['JoinGroup', 'SyncGroup', 'Heartbeat', 'LeaveGroup'],
    sights: ['join-group-response', 'sync-group-response'],
  },
  consumer: { apis: ['ConsumerGroupHeartbeat'], sights: ['member-revoking'] },
  share: {
    apis: [
      'ShareFetch',
      'ShareAcknowledge',
      'ShareGroupHeartbeat',
      'ReadShareGroupState',
      'WriteShareGroupState',
    ],
    sights: ['became-follower', 'groups-loaded'],
  },
  transactions: {
    apis: ['InitProducerId', 'AddPartitionsToTxn', 'Produce', 'EndTxn', 'WriteTxnMarkers'],
    sights: [
      'init-producer-id-response',
      'transaction-ongoing',
      'transaction-prepared',
      'end-txn-response',
      'marker-appended',
    ],
  },
};

/** One for each group, and one for all transactions. */
export function dialoguesOf(
  workload: HasGroups & HasShareGroups,
  { groups, transactional }: ClusterTopology,
): Dialogue[] {
  const all = groupsOf(workload).map(({ name, protocol, commits }): Dialogue => {
    const { apis, sights } = steps[protocol];
    return {
      clients: groups.get(name)!,
      everybody: `every member of ${name}`,
      coordinator: `coordinator of ${name}`,
      apis: [...apis, commits === 'with-results' ? 'TxnOffsetCommit' : 'OffsetCommit'],
      sights: [...sights, 'groups-loaded', 'offset-fetch-response', 'offset-commit-response'],
    };
  });
  for (const { name } of workload.shareGroups ?? []) {
    const targets = { everybody: `every member of ${name}`, coordinator: `coordinator of ${name}` };
    all.push({ clients: groups.get(name)!, ...targets, ...steps.share });
  }
  const [first] = transactional;
  if (first === undefined) return all;
  const coordinator = `transaction coordinator of ${first}`;
  return [...all, { clients: transactional, everybody: first, coordinator, ...steps.transactions }];
}

const mostBlows = 3;
/** Who is back within this time is back before anybody has missed it. */
const briefMs = 300;

export const holdsRequests = ({ onRequests }: AnyFaultKind): boolean => onRequests === 'holds';
const stopsNodes = ({ unseats }: AnyFaultKind): boolean => unseats === true;
const stopsClients = (kind: AnyFaultKind): boolean => stopsNodes(kind) && kind.onClients === true;
const endsProcess = (kind: AnyFaultKind): boolean =>
  stopsClients(kind) && kind.harm === 'ends-process';

/** All of them begin, or begin to wait, at the same time. */
export function generateBlows(dialogue: Dialogue, random: RandomStream): Blow[] {
  const upset = random.int(3) > 0 ? [onClient(pickOne(dialogue.clients, random), random)] : [];
  const length = 1 + random.int(mostBlows);
  return [...upset, ...Array.from({ length }, () => generateBlow(dialogue, random))];
}

/** Who is to change the offsets of a group stops its application first, gently or not. */
export const generateOutage = (group: string, random: RandomStream): Blow => ({
  target: `every member of ${group}`,
  fits: endsProcess,
  durationMs: pickOne([2_000, 5_000, 12_000], random),
});

/** Stops a coordinator in the middle of a transaction, so that the transaction must be loaded. */
export function generateHandover(workload: HasGroups, random: RandomStream): Blow {
  const pipeline = groupsOf(workload).find(({ commits }) => commits === 'with-results');
  const when = { nth: 1 + random.int(5), afterMs: 0 };
  if (pipeline !== undefined && random.int(3) === 0) {
    const target = `coordinator of ${pipeline.name}`;
    return { target, when: { ...when, event: 'offset-commit-response' }, fits: endsProcess };
  }
  const event = pickOne(['transaction-ongoing', 'transaction-prepared'] as const, random);
  return { target: 'trigger node', when: { ...when, event }, fits: endsProcess };
}

/** Steps of a node, and the request that follows from each. */
const stepsOfNodes: readonly (readonly [SightName, api: string])[] = [
  ['became-follower', 'Fetch'],
  ['isr-expanding', 'AlterPartition'],
  ['log-opened', 'BrokerRegistration'],
  ['registered', 'BrokerHeartbeat'],
  ['quorum-candidate', 'Vote'],
  ['quorum-leader', 'BeginQuorumEpoch'],
];

/** Between nodes: a request is held until the process that it speaks of has a successor. */
export function generateOutlived(random: RandomStream): Blow[] {
  const [event, api] = pickOne(stepsOfNodes, random);
  const when = { event, nth: 1, afterMs: 0 };
  const soon = { ...when, afterMs: 1 + random.int(50) };
  return [
    {
      target: 'all nodes',
      when,
      api,
      fits: holdsRequests,
      durationMs: pickOne([1_500, 5_000], random),
    },
    { target: 'trigger node', when: soon, fits: endsProcess, durationMs: random.int(briefMs) },
  ];
}

function generateBlow(dialogue: Dialogue, random: RandomStream): Blow {
  const { apis, clients, coordinator, everybody, sights } = dialogue;
  if (random.int(2) === 0) {
    const api = pickOne(apis, random);
    // What is only a little late meets the very next step.
    const brief = random.int(3) === 0 ? { durationMs: random.int(2 * briefMs) } : {};
    return {
      target: 'all brokers',
      api,
      ...brief,
      fits: ({ onRequests }) => onRequests !== undefined,
    };
  }
  const event = pickOne(sights, random);
  const afterMs = random.int(pickOne([1, 1, 10, 200], random));
  const when = { event, nth: 1 + random.int(3), afterMs };
  if (random.int(4) === 0)
    return { target: pickOne([coordinator, 'trigger node'], random), when, fits: stopsNodes };
  const any = pickOne(clients, random);
  const asker = sightOf(event).apis.length > 0 ? 'trigger client' : any;
  return { ...onClient(pickOne([asker, asker, any, everybody], random), random), when };
}

const onClient = (target: string, random: RandomStream): Blow =>
  random.int(2) === 0
    ? { target, fits: stopsClients }
    : { target, fits: endsProcess, durationMs: random.int(briefMs) };
