/**
 * The world of a membership as a test plays it: time passes by hand, requests wait for an answer,
 * listeners for the test to say that they are done. All that the membership asks for is written
 * down in `lines`, one act a line.
 */
import type {
  MemberSettings,
  MemberWorld,
  SendFailure,
  SendOptions,
} from '../../../../src/kafka/client/group/member/membership.ts';
import type { TopicPartition } from '../../../../src/kafka/client/group/topic-partition.ts';
import { clientRules } from '../../../../src/kafka/client/rules.ts';
import type { Api, RequestInput, ResponseOf } from '../../../../src/kafka/protocol/schema.ts';

type AnyBody = Record<string, unknown>;

interface Sent {
  readonly api: string;
  readonly body: AnyBody;
  readonly options: SendOptions;
  readonly onAnswer: (response: never, failure: SendFailure | null) => void;
}

export const memberSettings: MemberSettings = {
  groupId: 'g',
  instanceId: null,
  rack: null,
  sessionTimeoutUs: 45_000_000,
  heartbeatIntervalUs: 3_000_000,
  maxPollIntervalUs: 300_000_000,
  requestTimeoutUs: 30_000_000,
  rules: clientRules,
};

export class ScriptedWorld {
  nowUs = 0;
  readonly lines: string[] = [];
  readonly sent: Sent[] = [];
  readonly counts = new Map<string, number>([['t', 4]]);
  readonly names = new Map<string, string>();
  /** The attempts for which a pause was asked. */
  readonly backoffs: number[] = [];
  /** The ends of listeners that a loss has overtaken. */
  readonly overtaken: (() => void)[] = [];
  /** Listeners return from within the call, without waiting for `done`. */
  returnsAtOnce = false;
  onLost: () => void = () => {};
  #done: (() => void) | null = null;
  #wakeUs = Number.POSITIVE_INFINITY;
  #ids = 0;
  wake: () => void = () => {};

  readonly world: MemberWorld = {
    nowUs: () => this.nowUs,
    backoffUs: (attempt) => {
      this.backoffs.push(attempt);
      return 100_000;
    },
    wakeAt: (atUs) => {
      this.#wakeUs = Math.min(this.#wakeUs, atUs);
    },
    newMemberId: () => `id${++this.#ids}`,
    send: <A extends Api>(
      api: A,
      body: RequestInput<A>,
      options: SendOptions,
      onAnswer: (response: ResponseOf<A> | null, failure: SendFailure | null) => void,
    ) => {
      this.lines.push(`send ${api.name}`);
      this.sent.push({
        api: api.name,
        body: body as AnyBody,
        options,
        onAnswer: onAnswer as never,
      });
    },
    coordinatorLost: () => this.lines.push('coordinator lost'),
    partitionCount: (topic) => this.counts.get(topic) ?? null,
    topicName: (id) => this.names.get(id) ?? null,
    revoke: (partitions, done) => this.#listen('revoke', partitions, done),
    assign: (partitions, done) => this.#listen('assign', partitions, done),
    lose: (partitions) => {
      if (this.#done !== null) this.overtaken.push(this.#done);
      this.#done = null;
      this.lines.push(`lose ${textOf(partitions)}`);
      this.onLost();
    },
    fail: (error) => this.lines.push(`fail ${error.message}`),
  };

  /** What has happened since the last look. */
  take(): string[] {
    return this.lines.splice(0);
  }

  /** What happens upon this, whatever has happened before. */
  upon(act: () => void): string[] {
    this.take();
    act();
    return this.take();
  }

  /** The last request of this API that waits for its answer. */
  waiting(api: string): Sent {
    const found = this.sent.findLast((each) => each.api === api);
    if (found === undefined) throw new Error(`no ${api} waits`);
    return found;
  }

  answer(api: string, response: AnyBody | null, failure: SendFailure | null = null): void {
    const request = this.waiting(api);
    this.sent.splice(this.sent.indexOf(request), 1);
    request.onAnswer(response as never, response === null ? (failure ?? 'no-answer') : null);
  }

  refuse(api: string, errorCode: number): void {
    this.answer(api, { errorCode });
  }

  /** The listener that is at work has returned. */
  done(): void {
    const done = this.#done;
    if (done === null) throw new Error('no listener is at work');
    this.#done = null;
    done();
  }

  /** Time passes, with all wakes on the way. */
  pass(seconds: number): void {
    const untilUs = this.nowUs + seconds * 1_000_000;
    while (this.#wakeUs <= untilUs) {
      this.nowUs = Math.max(this.nowUs, this.#wakeUs);
      this.#wakeUs = Number.POSITIVE_INFINITY;
      this.wake();
    }
    this.nowUs = untilUs;
  }

  #listen(what: string, partitions: readonly TopicPartition[], done: () => void): void {
    if (this.#done !== null) throw new Error('two listeners at work');
    this.#done = done;
    this.lines.push(`${what} ${textOf(partitions)}`);
    if (this.returnsAtOnce) this.done();
  }
}

export const textOf = (partitions: readonly TopicPartition[]): string =>
  partitions.map(({ topic, partition }) => `${topic}${partition}`).join(' ') || '–';
