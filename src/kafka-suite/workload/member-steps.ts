/** Records a member's requests, responses and losses, each with the state of its application. */
import type { Micros, Uuid } from '../../base/ids.ts';
import type { KafkaClient } from '../../kafka/client/client.ts';
import type { OnRequest } from '../../kafka/client/group/coordinator-link.ts';
import type { ConsumerGroupHeartbeatResponse } from '../../kafka/protocol/apis/68-consumer-group-heartbeat.ts';
import type { Signature, Subscription } from '../history/groups.ts';
import type { MemberState, MemberSteps, RequestStep } from '../history/member-steps.ts';

interface Sources {
  readonly now: () => Micros;
  readonly signature: () => Signature;
  readonly metadata: Pick<KafkaClient['metadata'], 'topic' | 'topicNameOf'>;
}

export class StepRecorder {
  readonly #log: MemberSteps;
  readonly #sources: Sources;
  #owned: readonly string[] = [];
  #assignedIds: readonly Uuid[] = [];
  #polledUs: Micros;
  #overdueUs: Micros = -1;
  #isWaiting = false;
  #blockers = 0;

  constructor(log: MemberSteps, sources: Sources) {
    this.#log = log;
    this.#sources = sources;
    this.#polledUs = sources.now();
  }

  readonly onRequest: OnRequest = (api, body) => {
    const request: RequestStep = { is: 'request', api, body, ...this.#state() };
    this.#log.steps.push(request);
    return (response) => {
      const assignment = (response as Partial<ConsumerGroupHeartbeatResponse> | null)?.assignment;
      if (api === 'ConsumerGroupHeartbeat' && assignment)
        this.#assignedIds = assignment.topicPartitions.map(({ topicId }) => topicId);
      this.#log.steps.push({ is: 'response', request, body: response, ...this.#state() });
    };
  };

  owns(partitions: readonly string[], isLoss: boolean): void {
    if (isLoss) this.#log.steps.push({ is: 'loss', ...this.#state() });
    this.#owned = partitions;
  }

  /** The application polls, or starts or stops waiting for records. */
  polls(isWaiting = false): void {
    this.#polledUs = this.#updateClock();
    this.#isWaiting = isWaiting;
  }

  /** A listener or a commit begins. Returns what ends it. */
  blocks(): () => void {
    this.#blockers++;
    return () => void this.#blockers--;
  }

  #updateClock(): Micros {
    const nowUs = this.#sources.now();
    if (this.#isWaiting) this.#polledUs = nowUs;
    if (nowUs - this.#polledUs >= this.#log.stay.maxPollIntervalUs) this.#overdueUs = nowUs;
    return nowUs;
  }

  #state(): MemberState {
    const atUs = this.#updateClock();
    const subscription = this.#log.stay.subscriptions.at(-1)!;
    return {
      atUs,
      signature: this.#sources.signature(),
      subscription,
      owned: this.#owned,
      polledUs: this.#polledUs,
      overdueUs: this.#overdueUs,
      isBlocked: !this.#learnNames() || this.#blockers > 0,
      partitionCount: this.#partitionCount(subscription),
    };
  }

  /** Returns whether the client knows every assigned topic. */
  #learnNames(): boolean {
    let knowsAll = true;
    for (const id of this.#assignedIds) {
      const name = this.#sources.metadata.topicNameOf(id);
      if (name === undefined) knowsAll = false;
      else this.#log.topicNames.set(id, name);
    }
    return knowsAll;
  }

  #partitionCount({ pattern, topics }: Subscription): number {
    let count = 0;
    for (const name of topics) {
      const topic = this.#sources.metadata.topic(name);
      if (topic === undefined) return -1;
      count += topic.partitions.length;
    }
    return pattern === null ? count : -1;
  }
}
