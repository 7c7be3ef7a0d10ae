/** The addon's KafkaConsumer: its arguments, its return values and its errors. */
import { msToMicros } from '../../base/time.ts';
import type { OffsetToCommit } from '../../kafka/client/group/offset-requests.ts';
import type { GroupMetadata } from '../../kafka/client/transact/transactional-producer.ts';
import { lookUpOffsets } from '../admin/offsets.ts';
import type { Callback } from '../bridge.ts';
import { inner, NativeClient } from '../connection/native-client.ts';
import { codes, Failure, plainError, textOfCode } from '../errors.ts';
import { partitionForJs, partitionFrom, partitionsFrom } from '../partitions.ts';
import { int32 } from '../settings/kinds.ts';
import { committedOffsets } from './committed.ts';
import { type AssignMethod, Connected } from './connected.ts';
import { consumeForever, consumeSome } from './polls.ts';
import { Subscription } from './subscription.ts';

export const groupOf = Symbol('group');

const disconnected = 'KafkaConsumer is disconnected';
const notConnected = 'KafkaConsumer is not connected';
/** Offsets from here down count back from the end of a partition. */
const tailOffsets = -2000;

export class NativeConsumer extends NativeClient {
  #connected: Connected | null = null;
  /** During `disconnect`, which still lets the application unassign. */
  #closing: Connected | null = null;
  #stopLoop: (() => void) | null = null;

  get [groupOf](): GroupMetadata | null {
    const connected = this.#connected;
    return connected && { groupId: connected.groupId, member: connected.group.identity };
  }

  connect(callback: unknown): void {
    const done = this[inner].bridge.pending(callback);
    try {
      this.#connected ??= new Connected(this[inner]);
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      done(new Error(error.message));
      return;
    }
    this[inner].session = this.#connected.session;
    done(null, { name: this.#connected.session.name });
  }

  disconnect(callback: unknown): void {
    const done = this[inner].bridge.pending(callback);
    const connected = this.#connected;
    this.#stopLoop?.();
    [this.#stopLoop, this.#connected, this.#closing] = [null, null, connected];
    this[inner].session = null;
    const closed = (): void => {
      this.#closing = null;
      done(null, true);
    };
    if (connected === null) closed();
    else connected.close(closed);
  }

  subscribe(topics: unknown): number {
    if (!Array.isArray(topics)) throw new Error('First parameter must be an array');
    if (this.#connected === null) return codes.state;
    const { session, group, queue } = this.#connected;
    const names = topics.map((one) => (one instanceof RegExp ? one.source : String(one)));
    const subscription = Subscription.of(session, names, (code) => queue.addError(code));
    if (subscription === null) return codes.invalidArgument;
    if (group.errors.isFatal) return codes.fatal;
    group.subscribe(subscription);
    return 0;
  }

  unsubscribe(): number {
    this.#connected?.group.subscribe(null);
    return 0;
  }

  subscription(): string[] | number {
    return this.#connected ? [...(this.#connected.group.subscription?.names ?? [])] : codes.state;
  }

  consume(timeoutMs: number, count: number, waitsOnlyForFirst: boolean, callback: unknown): void {
    const { bridge } = this[inner];
    const done = bridge.pending(callback);
    const wanted = { timeoutMs: timeoutMs | 0, count: count >>> 0, waitsOnlyForFirst };
    if (this.#connected === null) done(plainError(codes.state, notConnected));
    else if (wanted.count === 0) done(null, [], []);
    else consumeSome(bridge, this.#connected.queue, wanted, done);
  }

  consumeLoop(timeoutMs: number, sleepMs: number, callback: Callback): void {
    if (this.#stopLoop !== null) throw new Error('Consume was already called');
    if (this.#connected === null) throw new Error('Connect must be called before consume');
    const times = { timeoutMs: timeoutMs | 0, sleepMs: sleepMs | 0 };
    this.#stopLoop = consumeForever(this[inner].bridge, this.#connected.queue, times, callback);
  }

  assign(partitions: unknown): boolean {
    if (this.#connected === null) throw new Error(textOfCode(codes.state));
    return this.#change('assign', partitions);
  }

  unassign(): boolean {
    return this.#change('assign', []);
  }

  incrementalAssign(partitions: unknown): boolean {
    if (this.#connected === null) throw plainError(codes.state, disconnected);
    return this.#change('incrementalAssign', partitions);
  }

  incrementalUnassign(partitions: unknown): boolean {
    return this.#change('incrementalUnassign', partitions);
  }

  assignments(): object[] | number {
    return this.#connected?.assignment.all.map(partitionForJs) ?? codes.state;
  }

  assignmentLost(): boolean {
    return (this.#connected ?? this.#closing)?.rebalances.isLost ?? false;
  }

  rebalanceProtocol(): string {
    return this.#connected?.protocol ?? 'NONE';
  }

  position(given: unknown): object[] | number {
    const partitions = partitionsFrom(given);
    if (this.#connected === null) return codes.state;
    const { assignment } = this.#connected;
    return partitions.map(({ topic, partition }) =>
      partitionForJs(assignment.get({ topic, partition })?.position ?? { topic, partition }),
    );
  }

  seek(given: unknown, _: unknown, callback: unknown): void {
    const target = this.#absolute(partitionFrom(given));
    this[inner].bridge.work(callback, async () => {
      const code = this.#open().assignment.seek(target);
      if (code !== 0) throw new Failure(code);
      this.#open().queue.changed();
    });
  }

  pause(partitions: unknown): number {
    return this.#setPaused(partitions, true);
  }

  resume(partitions: unknown): number {
    return this.#setPaused(partitions, false);
  }

  getWatermarkOffsets(topic: string, partition: number): object | number {
    return this.#connected?.assignment.watermarks({ topic, partition }) ?? codes.state;
  }

  offsetsForTimes(given: unknown, timeoutMs: number, callback: unknown): void {
    const queries = partitionsFrom(given);
    this[inner].bridge.work(callback, async () =>
      (await lookUpOffsets(this.#open().session, queries, timeoutMs)).map(partitionForJs),
    );
  }

  offsetsStore(given: unknown): number {
    const offsets = partitionsFrom(given);
    const { bridge, settings } = this[inner];
    if (!this.#connected?.group.subscription) return codes.state;
    if (settings.global.values['enable.auto.offset.store']) return codes.invalidArgument;
    return this.#connected.assignment.store(offsets, bridge.site());
  }

  offsetsStoreSingle(topic: string, partition: number, offset: unknown, epoch: unknown): number {
    // The addon turns a missing epoch into 0.
    const leaderEpoch = Number(epoch) || 0;
    return this.offsetsStore([{ topic, partition, offset: Number(offset), leaderEpoch }]);
  }

  commit(given: unknown): number {
    if (this.#connected === null) throw new Error(disconnected);
    if (typeof (given ?? null) !== 'object')
      throw new Error('First parameter must be an object or an array');
    const offsets = given === null || given === undefined ? null : partitionsFrom([given].flat());
    this.#connected.commits.request(offsets, this[inner].bridge.site());
    return 0;
  }

  /** The addon calls back as soon as the commit is queued, not when the broker has responded. */
  commitCb(offsets: unknown, callback: unknown): void {
    this.commit(offsets);
    this[inner].bridge.pending(callback)(null);
  }

  commitSync(): never {
    const advice =
      'it blocks the thread until the broker responds. Use commit() with offset_commit_cb';
    throw this[inner].bridge.refusal('commitSync() or commitMessageSync()', advice);
  }

  committed(given: unknown, timeoutMs: number, callback: unknown): void {
    const partitions = partitionsFrom(given);
    const timeoutUs = msToMicros(timeoutMs < 0 ? int32 : timeoutMs | 0);
    this[inner].bridge.work(callback, async () =>
      committedOffsets(this.#open().committer, partitions, timeoutUs),
    );
  }

  #open(): Connected {
    if (this.#connected === null) throw new Failure(codes.state, notConnected);
    return this.#connected;
  }

  #absolute(target: OffsetToCommit): OffsetToCommit {
    if (target.offset > tailOffsets) return target;
    const advice = 'compute the offset with queryWatermarkOffsets()';
    throw this[inner].bridge.refusal('an offset relative to the end of a partition', advice);
  }

  #change(method: AssignMethod, given: unknown): boolean {
    const partitions = partitionsFrom(given).map((one) => this.#absolute(one));
    const connected = this.#connected ?? this.#closing;
    if (connected === null) throw new Error(disconnected);
    const error = connected.change(method, partitions);
    if (error === null) return true;
    throw method === 'assign' ? new Error(textOfCode(error.code)) : error;
  }

  #setPaused(given: unknown, isPaused: boolean): number {
    const partitions = partitionsFrom(given);
    if (this.#connected === null) return codes.state;
    this.#connected.assignment.setPaused(partitions, isPaused);
    this.#connected.queue.changed();
    return 0;
  }
}
