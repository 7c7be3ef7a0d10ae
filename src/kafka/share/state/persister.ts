/**
 * A broker's requests to share coordinators. A broker serves one request of a connection at a time,
 * so the calls that queue up meanwhile are combined into the next request.
 */

import type { Micros, NodeId } from '../../../base/ids.ts';
import { noNode } from '../../../base/ids.ts';
import { msToMicros } from '../../../base/time.ts';
import type { BrokerChannels } from '../../coordinator/broker-channels.ts';
import type { initializeShareGroupStateApi } from '../../protocol/apis/83-initialize-share-group-state.ts';
import type { readShareGroupStateApi } from '../../protocol/apis/84-read-share-group-state.ts';
import type { writeShareGroupStateApi } from '../../protocol/apis/85-write-share-group-state.ts';
import type { deleteShareGroupStateApi } from '../../protocol/apis/86-delete-share-group-state.ts';
import type { readShareGroupStateSummaryApi } from '../../protocol/apis/87-read-share-group-state-summary.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { RequestInput, ResponseOf } from '../../protocol/schema.ts';
import type { ShareKey } from '../keys.ts';
import { coordinatorKey, stateInImage } from '../keys.ts';
import type { ShareCoordinator } from './coordinator.ts';
import type { StateEnvironment } from './shard.ts';

export type StateApi =
  | typeof initializeShareGroupStateApi
  | typeof readShareGroupStateApi
  | typeof writeShareGroupStateApi
  | typeof deleteShareGroupStateApi
  | typeof readShareGroupStateSummaryApi;

type CallFields<A extends StateApi> = Omit<
  RequestInput<A>['topics'][number]['partitions'][number],
  'partition'
>;
export type StateResult<A extends StateApi> =
  ResponseOf<A>['results'][number]['partitions'][number];

interface Call {
  readonly api: StateApi;
  readonly key: ShareKey;
  readonly fields: object;
  readonly startedUs: Micros;
  readonly done: (result: StateResult<StateApi> | number) => void;
}

/** The coordinator's metadata may lag behind the caller's, so an unknown topic is retried too. */
const retried: ReadonlySet<number> = new Set([
  errorCode.notCoordinator,
  errorCode.coordinatorNotAvailable,
  errorCode.coordinatorLoadInProgress,
  errorCode.unknownTopicOrPartition,
]);

/** Leaves time for a last attempt within a client's default request timeout of 30 s. */
const retryForUs: Micros = 15_000_000;
const transitUs: Micros = 2_000_000;

export class Persister {
  readonly #environment: StateEnvironment;
  readonly #coordinator: ShareCoordinator;
  readonly #channels: BrokerChannels;
  /** Has an entry for each broker with a request in flight. */
  readonly #queues = new Map<NodeId, Call[]>();

  constructor(
    environment: StateEnvironment,
    coordinator: ShareCoordinator,
    channels: BrokerChannels,
  ) {
    this.#environment = environment;
    this.#coordinator = coordinator;
    this.#channels = channels;
  }

  /** `done` runs in a later event. After COORDINATOR_NOT_AVAILABLE, the outcome is unknown. */
  call<A extends StateApi>(
    api: A,
    key: ShareKey,
    fields: CallFields<A>,
    done: (result: StateResult<A> | number) => void,
  ): void {
    const startedUs = this.#environment.host.clock.monotonicUs();
    this.#route({ api, key, fields, startedUs, done });
  }

  #route(call: Call): void {
    const node = this.#coordinator.partitionOf(coordinatorKey(call.key))?.leader ?? noNode;
    const queue = this.#queues.get(node);
    if (queue === undefined) this.#send(node, [call]);
    else queue.push(call);
  }

  #send(node: NodeId, waiting: readonly Call[]): void {
    const channel = this.#channels.to(node);
    if (channel === null || waiting.length === 0) {
      this.#retryAll(node, waiting);
      return;
    }
    const { api, key } = waiting[0]!;
    const fits = (call: Call): boolean => call.api === api && call.key.groupId === key.groupId;
    const calls = waiting.filter(fits);
    const queue = waiting.filter((call) => !fits(call));
    this.#queues.set(node, queue);
    const topics = calls.map(({ key: { topicId, partition }, fields }) => ({
      topicId,
      partitions: [{ partition, ...fields }],
    }));
    const timeoutUs =
      msToMicros(this.#environment.settings.shareCoordinatorWriteTimeoutMs) + transitUs;
    channel.send(api, api.maxVersion, { groupId: key.groupId, topics }, timeoutUs, (response) => {
      if (response === null) {
        this.#retryAll(node, [...calls, ...queue]);
        return;
      }
      for (const [at, call] of calls.entries()) {
        const result = response.results[at]?.partitions[0];
        if (result === undefined) call.done(errorCode.unknownServerError);
        else if (retried.has(result.errorCode)) this.#retry(call);
        else call.done(result.errorCode || result);
      }
      this.#send(node, queue);
    });
  }

  #retryAll(node: NodeId, calls: readonly Call[]): void {
    this.#queues.delete(node);
    for (const call of calls) this.#retry(call);
  }

  #retry(call: Call): void {
    const { host, image } = this.#environment;
    const waitedUs = host.clock.monotonicUs() - call.startedUs;
    host.timers.after(Math.min(20_000 + waitedUs, 500_000), () => {
      if (stateInImage(image, call.key) === undefined) call.done(errorCode.unknownTopicOrPartition);
      else if (waitedUs >= retryForUs) call.done(errorCode.coordinatorNotAvailable);
      else this.#route(call);
    });
  }
}
