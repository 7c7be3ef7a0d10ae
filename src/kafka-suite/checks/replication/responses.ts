/**
 * Verifies Produce, Fetch and ListOffsets responses against leader epochs, the high watermark and
 * open transactions. It does not verify how soon a request is answered, which `waiting.ts` does.
 */
import {
  type LeaderEpoch,
  type Micros,
  type NodeId,
  type Offset,
  type Uuid,
  zeroUuid,
} from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { microsToMs, msToMicros } from '../../../base/time.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import type { produceApi } from '../../../kafka/protocol/apis/00-produce.ts';
import type { fetchApi } from '../../../kafka/protocol/apis/01-fetch.ts';
import type { listOffsetsApi } from '../../../kafka/protocol/apis/02-list-offsets.ts';
import { errorCode as codes } from '../../../kafka/protocol/errors.ts';
import { metadataTopicId } from '../../../kafka/raft/wire.ts';
import * as batch from '../../../kafka/records/batch.ts';
import type { ClusterLogs, PartitionLogs } from '../../model/partition-logs.ts';
import type { SeenOf } from '../../model/seen.ts';
import type { Invariant, Report } from '../contract.ts';
import { type StatedApi, type Statement, statementEvidence } from '../requests.ts';
import { checkLimits } from './fetch-limits.ts';
import { type Asked, FetchSessions, type Told } from './fetch-sessions.ts';
import { checkFencing } from './leader-epochs.ts';
import { Progress } from './progress.ts';
import {
  ackedWhenCommitted,
  highWatermarkMoves,
  listOffsetsWithinCommitted,
  readsStopAtLso,
  respondsInCurrentEpoch,
  showsCommitted,
} from './properties.ts';

/** A partition, and in which leader epoch each node has its role there. */
interface Served {
  readonly logs: PartitionLogs;
  readonly epochs: Map<NodeId, LeaderEpoch>;
  readonly progress: Progress;
}

interface Fetched {
  /** Undefined where the answer cannot be matched with it. */
  readonly asked: Asked | undefined;
  /** −1: a consumer. */
  readonly by: NodeId;
  readonly told: Told;
}

/**
 * What brokers answer about partitions. `responds-in-current-epoch`: who is asked under another
 * leader epoch than its own refuses (KIP-320). `reads-stop-at-high-watermark`: no high watermark
 * that is told, and no record that a consumer is given, is beyond what is committed.
 * `acked-when-committed`: a produce with acks=all is answered with success once its records are.
 * `high-watermark-moves`: what every member of the ISR has told its leader to have is committed at
 * once, not when something else happens (KAFKA-13091). `list-offsets-within-committed`: no offset
 * that a consumer looks up is beyond what is committed, and the end of a log is not below what
 * former leaders committed (KIP-207). `reads-stop-at-lso`: readers of committed records are held up
 * at an open transaction (KIP-98).
 */
export function partitionStatements(
  logs: ClusterLogs,
  replicaLagMs: (node: NodeId) => number,
  report: Report,
): Invariant {
  const served = new ServedPartitions(logs);
  const sessions = new FetchSessions();
  const eachAsked = (
    { request }: Pick<Statement<typeof fetchApi>, 'request'>,
    visit: (progress: Progress, follower: NodeId) => void,
  ): void => {
    const by = replicaOf(request);
    if (by < 0 || isOfMetadata(request)) return noCase;
    for (const { topic, asked } of sessions.asked(request)) {
      const partition = served.ofTopic(by, topic, topic)?.[asked.partition];
      if (partition !== undefined) visit(partition.progress, by);
    }
  };
  return {
    on: {
      'leader-started': (seen) => served.hasRole(seen),
      'follower-started': (seen) => served.hasRole(seen),
      'isr-changed': ({ observation }) => {
        const { node, committedIsr, maximalIsr } = observation;
        served.find(observation).progress.isrChanged(node, committedIsr, maximalIsr);
      },
      'settings-used': ({ observation }) => {
        const { by, node, settings } = observation;
        if (by === 'partition') served.find(observation).progress.use(node, settings);
      },
      'log-opened': ({ observation }) => {
        if (observation.topicId !== zeroUuid)
          served.find(observation).progress.cut(observation.node, observation.end);
      },
      'log-truncated': ({ observation }) => {
        if (observation.topicId !== zeroUuid)
          served.find(observation).progress.cut(observation.node, observation.to);
      },
    },
    onRequest: { Fetch: (demand) => eachAsked(demand, (one, by) => one.asks(by, demand.atUs)) },
    onReceive: { Fetch: (receipt) => eachAsked(receipt, (one, by) => one.hears(by, receipt.atUs)) },
    onResponse: {
      Fetch: (statement) => {
        const { request, answer, node } = statement;
        if (isOfMetadata(request)) return noCase;
        const by = replicaOf(request);
        let lagUs: Micros | undefined;
        let bytes = 0;
        // A consumer that hears nothing new has heard nothing wrong.
        sessions.told(request, answer, by >= 0, ({ topic, topicId }, asked, told) => {
          const partition = served.ofTopic(node, topicId, topic)?.[told.partitionIndex];
          bytes = checkLimits(
            statement,
            told.records,
            asked?.partitionMaxBytes ?? Infinity,
            bytes,
            report,
          );
          // A follower that is no replica yet also gets UNKNOWN_LEADER_EPOCH.
          const log =
            told.errorCode === codes.fencedLeaderEpoch && partition?.logs.replicas.get(node);
          if (log && asked)
            checkFencing(
              log,
              { api: 'Fetch', atUs: statement.atUs },
              asked.currentLeaderEpoch,
              told.errorCode,
              report,
            );
          if (partition === undefined || told.errorCode !== 0 || partition.logs.isDeleted)
            return noCase;
          const fetched = { asked, by, told };
          checkFetched(partition, statement, fetched, report);
          lagUs ??= msToMicros(replicaLagMs(node));
          checkProgress(partition, statement, fetched, lagUs, report);
        });
      },
      ListOffsets: (statement) => {
        for (const { name, partitions } of statement.answer.topics) {
          const ofTopic = served.ofTopic(statement.node, undefined, name);
          for (const { errorCode, offset = -1, partitionIndex } of partitions) {
            const partition = ofTopic?.[partitionIndex];
            if (partition !== undefined && errorCode === 0)
              checkListed(partition, statement, { name, partitionIndex, offset }, report);
          }
        }
      },
      Produce: (statement) => {
        if (statement.request.acks === -1) checkAcknowledged(served, statement, report);
      },
    },
  };
}

function checkAcknowledged(
  served: ServedPartitions,
  statement: Statement<typeof produceApi>,
  report: Report,
): void {
  for (const { topicId, name, partitionResponses } of statement.answer.responses) {
    const partitions = served.ofTopic(statement.node, topicId, name);
    for (const { index, errorCode, baseOffset } of partitionResponses) {
      const logs = partitions?.[index]?.logs;
      if (logs === undefined || errorCode !== 0) continue; // no case
      // A delayed response without a topic id may be about an earlier topic of that name.
      const isClear = !name || logs.partition === logs.plainName;
      if (isClear) checkProduced(logs, statement, baseOffset, report);
    }
  }
}

function checkFetched(
  { logs, epochs }: Served,
  statement: Statement<typeof fetchApi>,
  { asked: request, by, told }: Fetched,
  report: Report,
): void {
  const { node, atUs } = statement;
  const { partition, committed } = logs;
  const epoch = epochs.get(node);
  const asked = request?.currentLeaderEpoch ?? -1;
  if (asked >= 0 && epoch !== undefined && asked !== epoch) {
    const says = { partition, askedInEpoch: asked, highWatermark: told.highWatermark };
    report(respondsInCurrentEpoch, {
      about: { partition, node, asked, epoch },
      atUs,
      partition,
      evidence: [statementEvidence('Fetch', statement, says)],
    });
  }
  const offset = by < 0 ? firstOffset(told.records) : -1;
  if (offset >= 0) atRisk(showsCommitted, logs);
  const given = statement.request.isolationLevel === readCommitted ? offset + 1 : 0;
  checkDecided(logs, 'Fetch', statement, Math.max(told.lastStableOffset ?? -1, given), report);
  if (told.highWatermark <= committed.end && offset < committed.end) return holds;
  const { highWatermark } = told;
  report(showsCommitted, {
    about: { partition, node, highWatermark, offset, committed: committed.end },
    atUs,
    partition,
    evidence: [statementEvidence('Fetch', statement, { partition, highWatermark, offset })],
  });
}

const readCommitted = 1;

/** The node has said that no transaction is open below `upTo`. */
function checkDecided(
  logs: PartitionLogs,
  api: StatedApi,
  statement: Pick<Statement, 'atUs' | 'node'>,
  upTo: Offset,
  report: Report,
): void {
  if (upTo <= 0) return noCase;
  const { firstOpen, partition } = logs;
  if (firstOpen === null) return noCase;
  atRisk(readsStopAtLso, { partition });
  if (upTo <= firstOpen) return holds;
  report(readsStopAtLso, {
    about: { partition, node: statement.node, upTo, firstOpen },
    atUs: statement.atUs,
    partition,
    evidence: [statementEvidence(api, statement, { partition, upTo })],
  });
}

function checkProgress(
  { logs, progress }: Served,
  statement: Statement<typeof fetchApi>,
  { asked, by, told }: Fetched,
  lagUs: Micros,
  report: Report,
): void {
  const { node, atUs } = statement;
  if (by >= 0 && asked !== undefined && told.divergingEpoch === undefined)
    progress.fetched(node, by, asked.fetchOffset, statement);
  const { highWatermark } = told;
  const { end } = logs.replica(node);
  if (end > highWatermark) atRisk(highWatermarkMoves);
  const behind = progress.heldBack(node, highWatermark, end, { atUs, lagUs });
  if (behind === null) return holds;
  const { partition } = logs;
  const { held, sinceUs } = behind;
  report(highWatermarkMoves, {
    about: { partition, node, highWatermark, held, ms: microsToMs(atUs - sinceUs) },
    atUs,
    partition,
    evidence: [statementEvidence('Fetch', statement, { partition, highWatermark })],
  });
}

/** The follower that asks; −1 for a consumer. Each version has one of the fields. */
export function replicaOf({
  replicaId,
  replicaState,
}: Statement<typeof fetchApi>['request']): NodeId {
  return Math.max(replicaId ?? -1, replicaState?.replicaId ?? -1);
}

/** The quorum's checks cover these. */
export const isOfMetadata = ({ topics }: Statement<typeof fetchApi>['request']): boolean =>
  topics[0]?.topicId === metadataTopicId;

/** −1 where there are none. */
function firstOffset(records: Told['records']): Offset {
  return records == null || records.length === 0 ? -1 : batch.baseOffset(records, 0);
}

const latest = -1;

function checkListed(
  { epochs, logs }: Served,
  statement: Statement<typeof listOffsetsApi>,
  { name, offset, partitionIndex }: { name: string; partitionIndex: number; offset: Offset },
  report: Report,
): void {
  const { atUs, node, request } = statement;
  if (request.replicaId !== -1 || logs.isDeleted) return noCase;
  const asked = request.topics
    .find((topic) => topic.name === name)
    ?.partitions.find((one) => one.partitionIndex === partitionIndex);
  if (request.isolationLevel === readCommitted)
    checkDecided(logs, 'ListOffsets', statement, offset, report);
  const least = asked?.timestamp === latest ? logs.committedBefore(epochs.get(node) ?? -1) : -1;
  if (least > 0) atRisk(listOffsetsWithinCommitted, logs);
  const { committed, partition } = logs;
  // An open transaction holds the last stable offset back, but a stale high watermark must not.
  const isOfStable = request.isolationLevel === readCommitted;
  const isRecent = offset >= least || (isOfStable && logs.replica(node).highWatermark >= least);
  if (isRecent && offset <= committed.end) return holds;
  report(listOffsetsWithinCommitted, {
    about: { partition, node, offset, committed: offset < least ? least : committed.end },
    atUs,
    partition,
    evidence: [statementEvidence('ListOffsets', statement, { partition, offset })],
  });
}

function checkProduced(
  { partition, committed, isDeleted }: PartitionLogs,
  statement: Statement<typeof produceApi>,
  offset: Offset,
  report: Report,
): void {
  if (isDeleted) return noCase;
  atRisk(ackedWhenCommitted, { partition });
  if (offset < committed.end) return holds;
  const { node, atUs } = statement;
  report(ackedWhenCommitted, {
    about: { partition, node, offset, committed: committed.end },
    atUs,
    partition,
    evidence: [statementEvidence('Produce', statement, { partition, offset })],
  });
}

/** The partitions that nodes lead or follow, as requests name them: by topic id, or by name. */
class ServedPartitions {
  readonly #logs: ClusterLogs;
  readonly #byId = new Map<Uuid, Served[]>();
  /** Of each node the newest topic of the name. */
  readonly #byName = new Map<NodeId, Map<string, Served[]>>();

  constructor(logs: ClusterLogs) {
    this.#logs = logs;
  }

  ofTopic(node: NodeId, topicId: Uuid | undefined, name: string | undefined): Served[] | undefined {
    const known = topicId === undefined ? undefined : this.#byId.get(topicId);
    return known ?? this.#byName.get(node)?.get(name ?? '');
  }

  hasRole({ observation }: SeenOf<'leader-started'> | SeenOf<'follower-started'>): void {
    const { node, partition, leaderEpoch } = observation;
    const served = this.find(observation);
    served.epochs.set(node, leaderEpoch);
    if (observation.kind === 'leader-started') served.progress.leads(node, observation.isr);
    const name = partition.slice(0, partition.lastIndexOf('-'));
    const names = this.#byName.get(node) ?? new Map<string, Served[]>();
    this.#byName.set(node, names.set(name, this.#byId.get(observation.topicId)!));
  }

  find({ partition, topicId }: { readonly partition: string; readonly topicId: Uuid }): Served {
    const index = Number(partition.slice(partition.lastIndexOf('-') + 1));
    const ofTopic = this.#byId.get(topicId) ?? [];
    this.#byId.set(topicId, ofTopic);
    ofTopic[index] ??= {
      logs: this.#logs.partition(partition, topicId),
      epochs: new Map(),
      progress: new Progress(),
    };
    return ofTopic[index];
  }
}
