/** Histories of one group, written line by line, and what its coordinators show of it. */

import type { GroupObservation, MemberShare, Observation } from '../../../src/kafka/observation.ts';
import type { Case } from '../../../src/kafka-suite/checks/contract.ts';
import type { StatedApi, Statement } from '../../../src/kafka-suite/checks/requests.ts';
import type { GroupGuarantees } from '../../../src/kafka-suite/config/guarantees.ts';
import type { OwnershipChange, Stay } from '../../../src/kafka-suite/history/groups.ts';
import { History } from '../../../src/kafka-suite/history/history.ts';
import { Check } from './checks-kit.ts';
import { appended, guarantees, propertiesOf } from './scenes.ts';

const group = 'billing';
const coordinator = '__consumer_offsets-1';

type Told = GroupObservation extends infer O
  ? O extends { at: number }
    ? Omit<O, 'node' | 'coordinator' | 'leaderEpoch' | 'at' | 'group' | 'found'>
    : never
  : never;

export const expiredAge = {
  nowMs: 10_000,
  retentionMs: 5_000,
  commitTimestamp: 1_000,
  expireTimestamp: -1,
  group: 'empty',
  emptySince: 2_000,
  isSubscribed: null,
} as const;

export const share = (
  memberId: string,
  assigned: readonly string[],
  others: Partial<MemberShare> = {},
): MemberShare => ({
  memberId,
  instanceId: null,
  sessionTimeoutMs: 10_000,
  rebalanceTimeoutMs: 10_000,
  topics: ['orders'],
  owned: [],
  ownedSince: -1,
  assigned,
  ...others,
});

export const parts = (...indexes: number[]): string[] => indexes.map((each) => `orders-${each}`);

export class GroupScene {
  readonly history = new History();
  readonly checks: Check;
  /** The kind of fault that affects every client throughout. */
  fault: string | null = null;
  leaderEpoch = 0;
  #nowUs = 0;
  #heldUs = 0;
  #at = 0;

  constructor(promised: Partial<GroupGuarantees> = {}) {
    const given = { commits: 'after', reset: 'earliest', ...promised } as GroupGuarantees;
    const groups = new Map(Object.keys(promised).length > 0 ? [[group, given]] : []);
    this.checks = new Check([1, 2, 3], guarantees({ groups }), {
      momentOf: (_, atUs) => ({ atUs, clockUs: atUs, heldUs: this.#heldUs, slowestRate: 1 }),
    });
  }

  /** The node that has loaded last. */
  get node(): number {
    return 1 + (this.leaderEpoch % 3);
  }

  /** A node receives a request about the group. Returns a function that sends the response. */
  receives(
    api: string,
    fields: object,
    node = this.node,
    peer = 'm1:1',
  ): (answer?: object) => this {
    const request = { groupId: group, groupInstanceId: null, ...fields };
    this.checks.onReceive.get(api)({ atUs: this.#tick(), node, peer, request });
    return (answer = {}) => {
      const said = { request, answer: { errorCode: 0, ...answer } };
      this.checks.onResponse.get(api)({ atUs: this.#tick(), node, ...said });
      return this;
    };
  }

  /** A node responds to OffsetFetch for orders-0. */
  returns(committedOffset: number, node = this.node, others: object = {}): this {
    const partitions = [{ partitionIndex: 0, committedOffset, ...others }];
    return this.receives('OffsetFetch', {}, node)({ topics: [{ name: 'orders', partitions }] });
  }

  /** A commit for orders-0 arrives, and is replicated and acknowledged unless it has an error. */
  commitRequest(
    offset: number,
    by: { memberId?: string; generation?: number } = {},
    errorCode = 0,
  ): this {
    const one = { partitionIndex: 0, committedOffset: offset, committedLeaderEpoch: -1 };
    const respond = this.receives('OffsetCommit', {
      memberId: by.memberId ?? '',
      generationIdOrMemberEpoch: by.generation ?? -1,
      topics: [{ name: 'orders', partitions: [one] }],
    });
    if (errorCode === 0) this.offset(offset, by);
    return respond({ topics: [{ partitions: [{ errorCode }] }] });
  }

  /** An administrator's operation on the group, during which `during` happens. */
  administers(kind: string, outcome: 'ok' | 'fail', during: () => void = () => {}): this {
    const { operations } = this.history;
    const invoked = { kind, by: 'a1', about: { group }, change: null, invokedUs: this.#tick() };
    const operation = operations.invoke(invoked);
    if (kind === 'delete-group') this.receives('DeleteGroups', { groupsNames: [group] });
    during();
    operations.complete(operation, outcome, this.#tick());
    return this;
  }

  /** Retention deletes the records of orders-0 below `start`. */
  retains(start: number): this {
    const { topicId } = appended(1, 0, 0) as { topicId: string };
    const moved = { kind: 'log-start-moved', node: 1, partition: 'orders-0', topicId, start };
    this.checks.observe({ ...moved, nowMs: 0 } as Observation, this.#tick());
    return this;
  }

  /** Receives and processes these records. */
  processes(stay: Stay, ...offsets: readonly number[]): void {
    this.reads(stay, ...offsets);
    this.history.groups.process({
      stay: stay.id,
      atUs: this.#tick(),
      partition: 'orders-0',
      offsets,
    });
  }

  /** The violated properties, and the excuses that were used. */
  outcome(): string[] {
    // The scene has no segments or high watermark that would justify `retains`.
    return [...this.broken().filter((name) => name !== 'retention-safe'), ...this.checks.rules];
  }

  get nowUs(): number {
    return this.#nowUs;
  }

  /** The coordinator's process is paused. */
  pause(ms: number): this {
    this.#heldUs += ms * 1000;
    return this.pass(ms);
  }

  pass(ms: number): this {
    this.#nowUs += ms * 1000;
    return this;
  }

  /** A record that is replicated at the next place of the coordinators' partition. */
  told(told: Told, at = this.#at++): number {
    this.#observe({ ...told, at, group, found: false } as GroupObservation);
    return at;
  }

  /** Node 1 answers a request about the group; with success, unless the answer says otherwise. */
  answers(api: StatedApi, request: object, answer: object = {}): this {
    const said = { request: { groupId: group, ...request }, answer: { errorCode: 0, ...answer } };
    this.checks.onResponse.get(api)!({ atUs: this.#tick(), node: 1, ...said } as Statement);
    return this;
  }

  /** The next coordinator finds these records at these places, and serves. */
  loads(found: readonly (readonly [at: number, told: Told])[]): this {
    this.leaderEpoch++;
    for (const [at, told] of found)
      this.#observe({ ...told, at, group, found: true } as GroupObservation);
    this.#observe({ kind: 'groups-loaded', end: this.#at, groups: 1 } as GroupObservation);
    return this;
  }

  /** The present coordinator lets go of its groups. */
  unloads(): this {
    this.#observe({ kind: 'groups-unloaded' } as GroupObservation);
    return this;
  }

  /** To orders, in a group whose broker assigns. */
  subscribes(memberId: string, isMember = true): number {
    return this.told({
      kind: 'member-subscribed',
      memberId,
      isMember,
      instanceId: null,
      topics: ['orders'],
      pattern: null,
      assignor: 'uniform',
      rebalanceTimeoutMs: 10_000,
    });
  }

  leaves(memberId: string): number {
    return this.subscribes(memberId, false);
  }

  target(memberId: string, partitions: readonly string[]): number {
    return this.told({ kind: 'member-target', memberId, partitions });
  }

  /** What the broker shares out in a new epoch. */
  targets(epoch: number, ...shares: readonly (readonly [string, readonly string[]])[]): number {
    this.told({ kind: 'group-epoch', epoch });
    for (const [memberId, partitions] of shares) this.target(memberId, partitions);
    return this.told({ kind: 'targets-set', epoch });
  }

  deletes(topic: string, topicId: string): this {
    const seen = { kind: 'topic-committed', topic, topicId, deleted: true };
    this.checks.observe(seen as Observation, this.#tick());
    return this;
  }

  offset(offset: number, by: { memberId?: string; generation?: number } = {}): number {
    return this.told(this.offsetTold(offset, by));
  }

  offsetTold(offset: number, { memberId = '', generation = -1 } = {}): Told {
    const partition = 'orders-0';
    return { kind: 'offset-committed', partition, offset, memberId, generation, removal: null };
  }

  generation(generation: number, protocol: string, ...shares: readonly MemberShare[]): number {
    const members = shares.map(({ memberId }) => memberId);
    return this.told({ kind: 'group-generation', generation, members, protocol, shares });
  }

  stay(by: string, instanceId: string | null = null, commitsItself = false): Stay {
    return this.history.groups.begin(
      {
        group,
        by,
        protocol: 'classic',
        assignors: ['range'],
        instanceId,
        commitsItself,
        sessionTimeoutUs: 10_000_000,
        maxPollIntervalUs: 10_000_000,
        createdUs: this.#tick(),
      },
      { atUs: this.#nowUs, topics: ['orders'], pattern: null },
    );
  }

  owns(
    stay: Stay,
    memberId: string,
    does: OwnershipChange['does'] = 'assigned',
    partition = 'orders-0',
    epoch = 1,
  ): void {
    const signature = { memberId, epoch };
    const partitions = [partition];
    this.history.groups.owns({ stay: stay.id, does, atUs: this.#tick(), signature, partitions });
  }

  begins(stay: Stay, committed: number | null): void {
    const position = committed ?? -1;
    const start = { stay: stay.id, atUs: this.#tick(), partition: 'orders-0' };
    this.history.groups.start({ ...start, committed, position });
  }

  /** Hands over records whose values are their offsets. */
  reads(stay: Stay, ...offsets: readonly number[]): void {
    this.history.poll({
      consumer: 1 + stay.id,
      stay: stay.id,
      session: 0,
      phase: 'workload',
      partition: 'orders-0',
      atUs: this.#tick(),
      offsets,
      values: offsets,
    });
  }

  /** A commit that is acknowledged; `isReplicated`: and that the coordinator shows. */
  commits(stay: Stay, offset: number, isReplicated = true): void {
    const { groups } = this.history;
    const offsets = [{ partition: 'orders-0', offset }];
    const signature = { memberId: 'a', epoch: 1 };
    const invokedUs = this.#tick();
    const commit = groups.invokeCommit({ stay: stay.id, invokedUs, signature, offsets });
    if (isReplicated) this.offset(offset);
    groups.complete(commit, 'ok', this.#tick());
  }

  /** So many records were acknowledged and stand on the only replica. */
  records(count: number): void {
    for (let offset = 0; offset < count; offset++) {
      const send = this.history.invokeSend({
        producer: 0,
        incarnation: 0,
        topic: 'orders',
        key: null,
        acks: 'all',
        invokedUs: this.#tick(),
      });
      this.history.acknowledge(send, this.#tick(), 'orders-0', offset);
      this.checks.observe(appended(1, offset, 0), this.#nowUs);
    }
  }

  /** Properties that are broken. */
  broken(): string[] {
    this.history.poll({
      consumer: 0,
      stay: null,
      session: 0,
      phase: 'final',
      partition: 'orders-0',
      atUs: this.#tick(),
      offsets: this.history.sends.map(({ offset }) => offset),
      values: this.history.sends.map(({ value }) => value),
    });
    const wasAffected: Case['wasAffected'] = (_, __, ___, kinds) =>
      this.fault !== null && (kinds?.includes(this.fault) ?? true);
    return propertiesOf(
      this.checks.conclude(this.history, () => true, this.#tick(), new Map(), wasAffected),
    );
  }

  #tick(): number {
    this.#nowUs += 1000;
    return this.#nowUs;
  }

  #observe(observation: GroupObservation): void {
    const { leaderEpoch, node } = this;
    const seen = { ...observation, node, coordinator, leaderEpoch } as GroupObservation;
    this.checks.observe(seen, this.#tick());
  }
}
