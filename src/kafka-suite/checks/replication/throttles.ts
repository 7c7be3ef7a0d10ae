/**
 * Verifies that no broker sends or fetches records for a throttled, out-of-sync replica while its
 * throttled traffic exceeds the rate. It does not verify moves between log directories, or the
 * follower-side throttle of a replica that has been in sync before.
 */
import type { Micros, NodeId, Offset } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { microsPerSecond, microsToMs, secondsToMicros } from '../../../base/time.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import type { fetchApi } from '../../../kafka/protocol/apis/01-fetch.ts';
import { baseOffset, batchHeaderSize } from '../../../kafka/records/batch.ts';
import type { SeenOf } from '../../model/seen.ts';
import type { Side } from '../../model/throttles.ts';
import type { Invariant } from '../contract.ts';
import type { CheckContext } from '../definition.ts';
import type { Evidence } from '../evidence.ts';
import { type Demand, demandEvidence, type Statement, statementEvidence } from '../requests.ts';
import { throttleRespected } from './properties.ts';
import { replicaOf } from './responses.ts';

/** Kafka counts at least the last 11 seconds, and divides by 1 to 12 seconds. */
const countedUs = secondsToMicros(10.9);
const shortestUs = secondsToMicros(1);
const longestUs = secondsToMicros(12);

/** The throttled traffic of one process on one side, by its own clock. */
interface Traffic {
  /** When it first had a rate. */
  readonly sinceUs: Micros;
  readonly amounts: { readonly atUs: Micros; readonly bytes: number }[];
}

/** The last records that a leader sent to a follower for one partition. */
interface Sent {
  readonly from: Offset;
  readonly bytes: number;
  readonly highWatermark: Offset;
  isAppended: boolean;
}

export function throttlesInvariant(context: CheckContext): Invariant {
  const check = new ThrottleCheck(context);
  const { throttles } = context;
  return {
    on: {
      'metadata-image': ({ observation }) => check.forget(observation.node),
      'metadata-applied': ({ atUs, observation }) => {
        if (throttles.wasEverSet) check.noteRates(observation.node, atUs);
      },
      'partition-committed': (seen) => check.committed(seen),
      'follower-started': (seen) => check.follows(seen),
      'batch-appended': (seen) => {
        if (throttles.wasEverSet) check.appended(seen);
      },
    },
    onRequest: {
      Fetch: (demand) => {
        if (throttles.wasEverSet) check.requested(demand);
      },
    },
    onResponse: {
      Fetch: (statement) => {
        if (throttles.wasEverSet) check.responded(statement);
      },
    },
  };
}

class ThrottleCheck {
  readonly #context: CheckContext;
  readonly #traffic = { leader: new Map<NodeId, Traffic>(), follower: new Map<NodeId, Traffic>() };
  /** By follower and partition. */
  readonly #sent = new Map<string, Sent>();
  /** By partition, the brokers that have been in its ISR. */
  readonly #wereInSync = new Map<string, Set<NodeId>>();

  constructor(context: CheckContext) {
    this.#context = context;
  }

  forget(node: NodeId): void {
    for (const side of Object.values(this.#traffic)) side.delete(node);
  }

  noteRates(node: NodeId, atUs: Micros): void {
    for (const side of ['leader', 'follower'] as const) {
      if (this.#traffic[side].has(node) || this.#context.throttles.rate(node, side) === null) {
        continue; // no case
      }
      this.#traffic[side].set(node, { sinceUs: this.#clockUs(node, atUs), amounts: [] });
    }
  }

  committed({ observation: { partition, isr } }: SeenOf<'partition-committed'>): void {
    const members = this.#wereInSync.get(partition) ?? new Set<NodeId>();
    this.#wereInSync.set(partition, members);
    for (const node of isr) members.add(node);
  }

  follows({ observation: { node, partition } }: SeenOf<'follower-started'>): void {
    this.#sent.delete(`${node} ${partition}`);
  }

  responded(statement: Statement<typeof fetchApi>): void {
    const { node, atUs, request, answer } = statement;
    const { throttles } = this.#context;
    const follower = replicaOf(request);
    if (follower < 0) return noCase;
    let bytes = 0;
    for (const { topicId, partitions } of answer.responses) {
      for (const { partitionIndex, records, highWatermark } of partitions) {
        if (records == null || records.length < batchHeaderSize) continue; // no case
        const partition = throttles.partitionName(topicId, partitionIndex);
        const sent = { from: baseOffset(records, 0), bytes: records.length, highWatermark };
        this.#sent.set(`${follower} ${partition}`, { isAppended: false, ...sent });
        if (!throttles.isListed(node, 'leader', partition)) continue; // no case
        bytes += records.length;
        if (throttles.isInSync(node, partition, follower)) continue; // no case
        const evidence = statementEvidence('Fetch', statement, { partition, follower });
        this.#check(node, 'leader', partition, evidence, atUs);
      }
    }
    this.#count(node, 'leader', bytes, atUs);
  }

  /** A response counts for the follower when it appends the first batch. */
  appended({ atUs, observation }: SeenOf<'batch-appended'>): void {
    const { node, partition } = observation;
    const sent = this.#sent.get(`${node} ${partition}`);
    if (sent === undefined || sent.isAppended || sent.from !== observation.baseOffset)
      return noCase;
    sent.isAppended = true;
    if (this.#context.throttles.isListed(node, 'follower', partition))
      this.#count(node, 'follower', sent.bytes, atUs);
  }

  requested(demand: Demand<typeof fetchApi>): void {
    const { throttles } = this.#context;
    const node = replicaOf(demand.request);
    if (!this.#traffic.follower.has(node)) return noCase;
    for (const { topicId, partitions } of demand.request.topics) {
      for (const { partition: index, fetchOffset } of partitions) {
        const partition = throttles.partitionName(topicId, index);
        const sent = this.#sent.get(`${node} ${partition}`);
        const isBehind = sent?.isAppended === true && fetchOffset < sent.highWatermark;
        if (!isBehind || this.#wereInSync.get(partition)?.has(node) !== false) continue; // no case
        if (!throttles.isListed(node, 'follower', partition)) continue; // no case
        const evidence = demandEvidence('Fetch', demand, { partition, fetchOffset });
        this.#check(node, 'follower', partition, evidence, demand.atUs);
      }
    }
  }

  #count(node: NodeId, side: Side, bytes: number, atUs: Micros): void {
    if (bytes === 0 || this.#context.throttles.rate(node, side) === null) return noCase;
    this.#recent(node, side, atUs)?.amounts.push({ atUs: this.#clockUs(node, atUs), bytes });
  }

  #check(node: NodeId, side: Side, partition: string, evidence: Evidence, atUs: Micros): void {
    const rate = this.#context.throttles.rate(node, side);
    const traffic = this.#recent(node, side, atUs);
    if (rate === null || traffic === undefined) return noCase;
    atRisk(throttleRespected);
    const bytes = traffic.amounts.reduce((sum, amount) => sum + amount.bytes, 0);
    const elapsedUs = this.#clockUs(node, atUs) - traffic.sinceUs;
    const windowUs = Math.min(longestUs, Math.max(shortestUs, elapsedUs));
    if (bytes * microsPerSecond <= rate * windowUs) return holds;
    const about = { node, side, partition, bytes, ms: microsToMs(windowUs), rate };
    this.#context.report(throttleRespected, { about, atUs, partition, evidence: [evidence] });
  }

  #recent(node: NodeId, side: Side, atUs: Micros): Traffic | undefined {
    const traffic = this.#traffic[side].get(node);
    const fromUs = this.#clockUs(node, atUs) - countedUs;
    while ((traffic?.amounts[0]?.atUs ?? fromUs) < fromUs) traffic!.amounts.shift();
    return traffic;
  }

  #clockUs(node: NodeId, atUs: Micros): Micros {
    return this.#context.momentOf(node, atUs).clockUs;
  }
}
