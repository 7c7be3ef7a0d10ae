/**
 * One membership of an instance in its group. Callbacks only take notes and wake the loop, which
 * does all the work in one order. Any error ends the session, and with it all uncommitted state.
 */
import { msToMicros } from '../../../base/time.ts';
import type { KafkaClient } from '../../client/client.ts';
import { ClientError } from '../../client/errors.ts';
import type { GroupConsumer } from '../../client/group/group-consumer.ts';
import type { MemberIdentity } from '../../client/group/member/membership.ts';
import type { OffsetToCommit } from '../../client/group/offset-requests.ts';
import { keyOf, type TopicPartition } from '../../client/group/topic-partition.ts';
import { WakeTimer } from '../../client/wake-timer.ts';
import { taskAssignor } from './assignor.ts';
import type { Instance } from './instance.ts';
import { Output } from './output.ts';
import { Restorer } from './restore.ts';
import type { TaskParts } from './task.ts';
import { Tasks } from './tasks.ts';
import { prepareTopics, topicOf } from './topics.ts';

const purgeEveryUs = msToMicros(30_000);
const leaveWithinMs = 2_000;

export class Session {
  readonly #instance: Instance;
  readonly #client: KafkaClient;
  readonly #consumer: GroupConsumer;
  readonly #output: Output;
  readonly #restorer: Restorer;
  readonly #timer: WakeTimer;
  #owned: { readonly tasks: Tasks; readonly member: MemberIdentity } | null = null;
  /** Notes for the loop. */
  #assigned: readonly TopicPartition[] | null = null;
  #afterRevoking: (() => void) | null = null;
  #isStopping = false;
  #failure: { readonly error: unknown } | null = null;
  #isWoken = false;
  #waitsForRecords = false;
  #resume: () => void = () => {};
  #interrupt: (error: unknown) => void = () => {};
  #commitAtUs = Infinity;
  #purgeAtUs: number;
  /** The committed offsets of repartition topics, below which records can be deleted. */
  readonly #purgeable = new Map<string, OffsetToCommit>();

  constructor(instance: Instance, client: KafkaClient) {
    const { applicationId, sessionTimeoutMs } = instance.settings;
    this.#instance = instance;
    this.#client = client;
    this.#output = new Output(client, instance, this.fail);
    this.#restorer = new Restorer(client, this.#wake, this.fail);
    this.#timer = new WakeTimer(instance.host, this.#wake);
    this.#purgeAtUs = this.#nowUs + purgeEveryUs;
    this.#consumer = client.groupConsumer({
      ...{ groupId: applicationId, assignors: [taskAssignor], sessionTimeoutMs },
      heartbeatIntervalMs: Math.min(3_000, Math.ceil(sessionTimeoutMs / 6)),
      ...{ enableAutoCommit: false, autoOffsetReset: 'earliest', isolation: 'read_committed' },
      maxPollRecords: 5_000,
      onFetched: this.#wake,
      onError: this.fail,
      onLost: () =>
        this.fail(new ClientError('fenced', 'this instance was evicted from its group')),
      onReset: ({ topic, partition, from, to }) =>
        instance.warn(`offset ${from} of ${topic}-${partition} is gone; continuing at ${to}`),
      onAssigned: (partitions) => {
        this.#assigned = partitions;
        this.#wake();
      },
      onRevoked: () =>
        new Promise((resolve) => {
          this.#assigned = null;
          this.#afterRevoking = resolve;
          if (this.#owned === null) resolve();
          this.#wake();
        }),
    });
  }

  /** Resolves after `stop`, when everything that was processed is committed. */
  async run(): Promise<void> {
    const { topology, settings, host } = this.#instance;
    try {
      const topics = await this.#until(prepareTopics(this.#client.admin(), this.#instance));
      await this.#until(this.#output.start());
      const sources = topology.subtopologies.flatMap((one) => one.sources);
      this.#consumer.subscribe(sources.map(({ topic }) => topicOf(settings, topic)));
      const parts = { instance: this.#instance, topics, output: this.#output };
      while (!this.#isStopping) await this.#step(parts);
      await this.#commit();
      this.#release(true);
    } finally {
      this.#timer.close();
      const abandoned = this.#output.abandon();
      this.#release(false);
      const late = new Promise<void>((resolve) =>
        host.timers.after(msToMicros(leaveWithinMs), resolve),
      );
      await Promise.all([
        Promise.race([abandoned, late]),
        this.#consumer.close({ timeoutMs: leaveWithinMs }),
      ]);
    }
  }

  stop(): void {
    this.#isStopping = true;
    this.#wake();
  }

  readonly fail = (error: unknown): void => {
    this.#failure ??= { error };
    this.#interrupt(this.#failure.error);
  };

  readonly #wake = (): void => {
    this.#isWoken = true;
    this.#resume();
  };

  get #nowUs(): number {
    return this.#instance.host.clock.monotonicUs();
  }

  /** Waits for `work`, unless the session fails first. */
  #until<T>(work: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#interrupt = reject;
      if (this.#failure !== null) reject(this.#failure.error);
      work.then(resolve, reject);
    });
  }

  async #step(parts: TaskParts): Promise<void> {
    this.#isWoken = false;
    const records = this.#consumer.poll();
    if (this.#failure !== null) throw this.#failure.error;
    if (this.#assigned !== null) this.#acquire(new Tasks(parts, this.#assigned));
    const tasks = this.#owned?.tasks;
    tasks?.process(records, this.#consumer);
    if (this.#afterRevoking !== null) {
      await this.#commit();
      this.#release(true);
      return;
    }
    for (const task of this.#restorer.poll()) {
      await this.#until(Promise.all(task.stores.map((store) => store.activate())));
      task.start();
      this.#isWoken = true;
    }
    if (this.#commitAtUs === Infinity && tasks?.inputs.some(({ hasProgress }) => hasProgress))
      this.#commitAtUs = this.#nowUs + msToMicros(this.#instance.settings.commitIntervalMs);
    if (this.#output.isFull || this.#nowUs >= this.#commitAtUs) await this.#commit();
    else if (records.length === 0 && !this.#isWoken) await this.#until(this.#idle());
  }

  #idle(): Promise<void> {
    return new Promise((resolve) => {
      this.#resume = resolve;
      if (this.#commitAtUs < Infinity) this.#timer.wakeAt(this.#commitAtUs);
      if (this.#waitsForRecords) return;
      this.#waitsForRecords = true;
      this.#consumer.waitForRecords(() => {
        this.#waitsForRecords = false;
        this.#wake();
      });
    });
  }

  #acquire(tasks: Tasks): void {
    this.#assigned = null;
    this.#afterRevoking = null;
    this.#owned = { tasks, member: this.#consumer.owner };
    for (const task of tasks.all)
      this.#restorer.add(task, this.#consumer).then(this.#wake, this.fail);
  }

  #release(isCommitted: boolean): void {
    const tasks = this.#owned?.tasks.all ?? [];
    this.#owned = null;
    this.#restorer.clear();
    this.#afterRevoking?.();
    this.#afterRevoking = null;
    for (const task of tasks) task.close(isCommitted);
  }

  async #commit(): Promise<void> {
    this.#commitAtUs = Infinity;
    if (this.#failure !== null) throw this.#failure.error;
    if (this.#owned === null) return;
    const { tasks, member } = this.#owned;
    const offsets = tasks.inputs
      .filter(({ hasProgress }) => hasProgress)
      .map((input) => input.takeOffset());
    if (offsets.length === 0) return;
    const logState = (): void => {
      for (const store of tasks.all.flatMap(({ stores }) => stores)) store.log(this.#output);
    };
    await this.#until(this.#output.commit(this.#consumer, member, offsets, logState));
    this.#purge(offsets);
  }

  #purge(committed: readonly OffsetToCommit[]): void {
    const { topology, settings, warn } = this.#instance;
    for (const one of committed) this.#purgeable.set(keyOf(one), one);
    if (this.#nowUs < this.#purgeAtUs) return;
    this.#purgeAtUs = this.#nowUs + purgeEveryUs;
    const sinks = topology.subtopologies.flatMap((one) => one.sinks);
    const internal = sinks
      .filter(({ isInternal }) => isInternal)
      .map((one) => topicOf(settings, one));
    for (const { topic, partition, offset: below } of this.#purgeable.values()) {
      if (!internal.includes(topic)) continue;
      const deleted = this.#client.admin().deleteRecords({ topic, partition, below });
      deleted.catch((error: Error) => warn(`could not purge ${topic}: ${error.message}`));
    }
    this.#purgeable.clear();
  }
}
