/**
 * Verifies for each Fetch, Produce and DeleteRecords request that the broker responds as soon as
 * its records are there, and otherwise at its timeout. It does not verify the time that a request
 * spends in the network or in a queue, or fetches of the metadata log.
 */

import type { Micros, NodeId, ProducerId } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { microsToMs, msToMicros } from '../../../base/time.ts';
import type { Check } from '../../../harness/check/check.ts';
import type { Excuse } from '../../../harness/check/excuse.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import { offsetsTopic } from '../../../kafka/metadata/internal-topics.ts';
import type { ProduceRequest } from '../../../kafka/protocol/apis/00-produce.ts';
import type { FetchRequest } from '../../../kafka/protocol/apis/01-fetch.ts';
import type { DeleteRecordsRequest } from '../../../kafka/protocol/apis/21-delete-records.ts';
import { errorCode } from '../../../kafka/protocol/errors.ts';
import { metadataTopicId } from '../../../kafka/raft/wire.ts';
import type { KafkaEvents, RpcMessage } from '../../model/events.ts';
import { topicOf } from '../../model/incarnations.ts';
import type { Moment } from '../../model/node-time.ts';
import { OffsetTimes } from '../../model/offset-times.ts';
import type { CheckContext } from '../definition.ts';
import type { Statement } from '../requests.ts';
import { graceUs, whyLate } from './deadline.ts';
import { Deletions } from './deletions.ts';
import { awaitsVerification, heldAtDelayPoint } from './excuses.ts';
import { respondsAtTimeout, wakesWaitingRequests } from './properties.ts';
import { fetchReady, produceReady, type Ready } from './ready.ts';
import { transactionalProducerOf, Verifications } from './verifications.ts';

interface Waiting {
  readonly node: NodeId;
  readonly api: string;
  readonly correlationId: number | undefined;
  readonly since: Moment;
  readonly timeoutUs: Micros;
  /** Set for a transactional write, which first waits for its coordinator. */
  readonly producerId: ProducerId | undefined;
  /** The node had another request of that producer, so an append may be of either. */
  hasTwin: boolean;
}

type Parts = readonly { readonly errorCode?: number }[];
const hasTimeout = (parts: Parts): boolean =>
  parts.some((part) => part.errorCode === errorCode.requestTimedOut);

export function waitingCheck(context: CheckContext): Pick<Check<KafkaEvents>, 'on' | 'finish'> {
  const times = new OffsetTimes(context.logs, context.momentOf);
  const verifications = new Verifications(context.momentOf);
  const requests = new WaitingRequests(context, verifications);
  const deletions = new Deletions(times, context.momentOf);
  return {
    on: {
      ...times.on,
      'batch-appended': (seen) => {
        times.on['batch-appended']?.(seen);
        const { node, partition, topicId, inTransaction, leaderEpoch } = seen.observation;
        // The offsets of a transaction come in another request, with a verification of its own.
        if (inTransaction !== 'records' || topicOf(partition) === offsetsTopic) return noCase;
        if (context.logs.partition(partition, topicId).replica(node).leadsIn === leaderEpoch)
          verifications.appended(seen);
      },
      'request AddPartitionsToTxn': ({ node }) => verifications.asked(node),
      'node started': ({ node }) => {
        requests.forget(node);
        deletions.forget(node);
      },
      'receive Fetch': (message) => {
        const { topics, maxWaitMs } = message.request as FetchRequest;
        if (topics[0]?.topicId !== metadataTopicId) requests.add(message, maxWaitMs);
      },
      'receive Produce': (message) => {
        const request = message.request as ProduceRequest;
        if (request.acks !== 0)
          requests.add(message, request.timeoutMs, transactionalProducerOf(request));
      },
      'receive DeleteRecords': (message) => {
        const request = message.request as DeleteRecordsRequest;
        requests.add(message, request.timeoutMs);
        deletions.received(message.node!, request);
      },
      'response Fetch': (message) => {
        deletions.fetched(message as never);
        requests.complete(message, false, (sinceUs) =>
          fetchReady(times, message as never, (partition, follower) =>
            context.throttles.mayHaveHeldBack(message.node!, partition, follower, sinceUs),
          ),
        );
      },
      'response Produce': (message) => {
        const statement = message as Statement as Parameters<typeof produceReady>[1];
        // A timeout can also be that of a verification, or with acks=1 the loss of leadership.
        const timedOut =
          statement.request.acks === -1 &&
          statement.request.transactionalId === null &&
          statement.answer.responses.some((topic) => hasTimeout(topic.partitionResponses));
        requests.complete(message, timedOut, (sinceUs) => produceReady(times, statement, sinceUs));
      },
      'response DeleteRecords': (message) => {
        const { topics } = message.answer as { topics: readonly { partitions: Parts }[] };
        const timedOut = topics.some((topic) => hasTimeout(topic.partitions));
        const ready = deletions.take(message.request as DeleteRecordsRequest);
        requests.complete(message, timedOut, () => ready);
      },
    },
    finish: () => requests.finish(),
  };
}

class WaitingRequests {
  readonly #context: CheckContext;
  readonly #verifications: Verifications;
  /** By node and connection. A broker processes one request of a connection at a time. */
  readonly #nodes = new Map<NodeId, Map<string, Waiting>>();

  constructor(context: CheckContext, verifications: Verifications) {
    this.#context = context;
    this.#verifications = verifications;
  }

  forget(node: NodeId): void {
    this.#nodes.delete(node);
  }

  add(
    { node, api, peer, correlationId, atUs }: RpcMessage,
    timeoutMs: number,
    producerId?: ProducerId,
  ): void {
    if (node === undefined) return noCase;
    if (!this.#nodes.has(node)) this.#nodes.set(node, new Map());
    const since = this.#context.momentOf(node, atUs);
    const timeoutUs = msToMicros(Math.max(0, timeoutMs));
    const ofNode = this.#nodes.get(node)!;
    let hasTwin = false;
    for (const other of producerId === undefined ? [] : ofNode.values())
      if (other.producerId === producerId) other.hasTwin = hasTwin = true;
    ofNode.set(peer, { node, api, correlationId, since, timeoutUs, producerId, hasTwin });
  }

  complete(
    message: RpcMessage,
    timedOut: boolean,
    readyOf: (sinceUs: Micros) => Ready | null,
  ): void {
    const { node = -1, peer, correlationId, atUs } = message;
    const ofNode = this.#nodes.get(node);
    const waiting = ofNode?.get(peer);
    if (waiting === undefined || waiting.correlationId !== correlationId) return noCase;
    ofNode!.delete(peer);
    if (atUs === waiting.since.atUs) return noCase;
    const now = this.#context.momentOf(node, atUs);
    this.#checkTimeout(waiting, now, timedOut);
    const ready = readyOf(waiting.since.atUs);
    if (ready !== null) this.#checkWoken(waiting, ready, now);
  }

  /** Requests that never got a response. */
  finish(): void {
    const { given, isLive } = this.#context.ending();
    for (const [node, ofNode] of this.#nodes) {
      if (!isLive(node)) continue; // no case
      const now = this.#context.momentOf(node, given.endUs);
      for (const waiting of ofNode.values()) this.#checkTimeout(waiting, now, false);
    }
  }

  #checkTimeout(waiting: Waiting, now: Moment, timedOut: boolean): void {
    const { node, api, since, timeoutUs } = waiting;
    const waitedUs = now.atUs - since.atUs;
    if ((timedOut || waitedUs >= timeoutUs) && this.#verified(waiting) !== 'unknown')
      atRisk(respondsAtTimeout);
    const byClockUs = now.clockUs - since.clockUs;
    const isEarly = timedOut && byClockUs < timeoutUs;
    if (!isEarly && waitedUs <= timeoutUs + graceUs) return holds;
    const ms = microsToMs(isEarly ? byClockUs : waitedUs);
    this.#context.report(respondsAtTimeout, {
      about: { node, api, ms, timeoutMs: microsToMs(timeoutUs) },
      atUs: now.atUs,
      partition: null,
      evidence: [{ is: 'answer', atUs: now.atUs, node, api, says: { waitedMs: ms } }],
      excusedBy: isEarly
        ? null
        : (this.#whyLate(api, since, now, timeoutUs + graceUs) ??
          this.#whyUnverified(waiting, now, timeoutUs + graceUs)),
    });
  }

  #checkWoken(waiting: Waiting, ready: Ready, now: Moment): void {
    const { node, api, since } = waiting;
    const { at, partition, isFlush, excuse = null } = ready;
    if (excuse === null && this.#verified(waiting) !== 'unknown') atRisk(wakesWaitingRequests);
    const from = at.atUs > since.atUs ? at : since;
    if (now.atUs - from.atUs <= graceUs) return holds;
    const ms = microsToMs(now.atUs - from.atUs);
    this.#context.report(wakesWaitingRequests, {
      about: { node, api, partition, ms },
      atUs: now.atUs,
      partition,
      evidence: [{ is: 'answer', atUs: now.atUs, node, api, says: { waitedMs: ms } }],
      excusedBy:
        this.#whyLate(api, from, now, graceUs, isFlush) ??
        excuse ??
        this.#whyUnverified(waiting, now, graceUs, isFlush),
    });
  }

  #verified({ node, producerId, since, hasTwin }: Waiting): Moment | 'unknown' {
    if (hasTwin) return 'unknown';
    return producerId === undefined ? since : this.#verifications.endOf(node, producerId, since);
  }

  /** The limit of a transactional write counts from the end of its verification. */
  #whyUnverified(
    waiting: Waiting,
    now: Moment,
    limitUs: Micros,
    awaitsFlush = false,
  ): Excuse | null {
    const end = this.#verified(waiting);
    if (end === waiting.since) return null;
    const isInTime =
      end === 'unknown' || this.#whyLate(waiting.api, end, now, limitUs, awaitsFlush);
    return isInTime ? awaitsVerification : null;
  }

  #whyLate(
    api: string,
    from: Moment,
    to: Moment,
    limitUs: Micros,
    awaitsFlush = false,
  ): Excuse | null {
    const excuse = whyLate(from, to, limitUs);
    if (excuse !== null || api !== 'Produce') return excuse;
    const { heldAtPointMs = () => 0 } = this.#context.timeouts;
    const flushMs = awaitsFlush ? heldAtPointMs('flush-finished') : 0;
    const heldUs = msToMicros(heldAtPointMs('append-acknowledged') + flushMs);
    return whyLate(from, to, limitUs + heldUs) && heldAtDelayPoint;
  }
}
