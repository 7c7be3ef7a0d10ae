/** A classic member in a scripted world, and the answers that a coordinator gives it. */
import {
  type AssignorName,
  assignors,
} from '../../../../src/kafka/client/group/assign/assignors.ts';
import {
  decodeSubscription,
  encodeAssignment,
  encodeSubscription,
} from '../../../../src/kafka/client/group/consumer-protocol.ts';
import { ClassicMembership } from '../../../../src/kafka/client/group/member/classic-membership.ts';
import type { MemberSettings } from '../../../../src/kafka/client/group/member/membership.ts';
import { memberSettings, ScriptedWorld } from './scripted-world.ts';

export const subscriptionOf = (...topics: string[]) =>
  encodeSubscription({
    topics,
    userData: null,
    ownedPartitions: [],
    generation: -1,
    rack: null,
  });

export class Lab {
  readonly script = new ScriptedWorld();
  readonly member: ClassicMembership;
  #generation = 0;

  readonly name: AssignorName;

  constructor(
    name: AssignorName = 'range',
    settings: Partial<MemberSettings> = {},
    ...others: AssignorName[]
  ) {
    this.name = name;
    this.member = new ClassicMembership(
      { ...memberSettings, ...settings },
      [name, ...others].map((each) => assignors[each]),
      this.script.world,
    );
    this.script.wake = () => this.member.wake();
  }

  subscribe(...topics: string[]): void {
    this.member.subscribe({ topics, pattern: null });
  }

  /** The join is answered as to a follower, `m1`. */
  joined(more: Record<string, unknown> = {}): void {
    this.script.answer('JoinGroup', {
      errorCode: 0,
      generationId: ++this.#generation,
      protocolName: this.name,
      leader: 'other',
      memberId: 'm1',
      skipAssignment: false,
      members: [],
      ...more,
    });
  }

  /** The join is answered as to the leader, alone in its group. */
  leads(topics = ['t']): void {
    const metadata = subscriptionOf(...topics);
    this.joined({ leader: 'm1', members: [{ memberId: 'm1', groupInstanceId: null, metadata }] });
  }

  synced(...partitions: number[]): void {
    const topics = partitions.length === 0 ? [] : [{ topic: 't', partitions }];
    const assignment = encodeAssignment({ partitions: topics, userData: null });
    this.script.answer('SyncGroup', { errorCode: 0, assignment });
  }

  /** Members have these partitions together, says the coordinator. */
  shared(...partitions: number[]): void {
    const memberAssignment = encodeAssignment({
      partitions: [{ topic: 't', partitions }],
      userData: null,
    });
    this.script.answer('DescribeGroups', { groups: [{ members: [{ memberAssignment }] }] });
  }

  /** A stable member of these partitions. */
  stable(...partitions: number[]): this {
    this.subscribe('t');
    this.joined();
    this.synced(...partitions);
    this.script.done();
    this.script.take();
    return this;
  }

  /** A heartbeat, sent three seconds later, is answered so. */
  heartbeat(code: number): void {
    this.script.pass(3);
    this.script.refuse('Heartbeat', code);
  }

  get subscription() {
    const { protocols } = this.script.waiting('JoinGroup').body as {
      protocols: { metadata: Uint8Array }[];
    };
    return decodeSubscription(protocols[0]?.metadata ?? new Uint8Array());
  }
}
