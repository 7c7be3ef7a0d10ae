/** The parts of a connected consumer, and the changes of its assignment that concern them all. */
import { msToMicros } from '../../base/time.ts';
import { Consumer } from '../../kafka/client/consume/consumer.ts';
import { BadBatchError, type ClientError } from '../../kafka/client/errors.ts';
import { Committer } from '../../kafka/client/group/committer.ts';
import { CoordinatorLink } from '../../kafka/client/group/coordinator-link.ts';
import type { OffsetToCommit } from '../../kafka/client/group/offset-requests.ts';
import { StartingPoints } from '../../kafka/client/group/starting-points.ts';
import { keyOf, type TopicPartition } from '../../kafka/client/group/topic-partition.ts';
import { errorCode } from '../../kafka/protocol/errors.ts';
import type { Inner } from '../connection/native-client.ts';
import type { Session } from '../connection/session.ts';
import { codeOf, codes, type PlainError, plainError } from '../errors.ts';
import { logicalOffsets, noOffset } from '../partitions.ts';
import { assignorsOf, consumerOptions, memberSettings } from '../settings/options.ts';
import { type Assigned, Assignment } from './assignment.ts';
import { Commits } from './commits.ts';
import { Group } from './group.ts';
import { ConsumerQueue } from './queue.ts';
import { Rebalances } from './rebalances.ts';

export type AssignMethod = 'assign' | 'incrementalAssign' | 'incrementalUnassign';

const fetchBackoffUs = msToMicros(500);
/** How long `close` waits for the response to LeaveGroup. */
const leaveTimeoutMs = 5000;

export class Connected {
  readonly groupId: string;
  readonly session: Session;
  readonly committer: Committer;
  readonly assignment: Assignment;
  readonly commits: Commits;
  readonly rebalances: Rebalances;
  readonly group: Group;
  readonly queue: ConsumerQueue;
  readonly #link: CoordinatorLink;
  readonly #reader: Consumer;
  readonly #startingPoints: StartingPoints;
  readonly #isCooperative: boolean;
  #isClosing = false;

  /** Throws a Failure if the settings contradict each other. */
  constructor(inner: Inner) {
    const { settings, callbacks } = inner;
    const member = memberSettings(settings);
    const options = consumerOptions(settings);
    const isClassic = settings.global.values['group.protocol'] === 'classic';
    const assignors = isClassic ? assignorsOf(settings) : null;
    const session = inner.open('consumer');
    const { parts } = session;
    const { groupId } = member;
    const link = new CoordinatorLink(parts, groupId);
    const reader = new Consumer(parts, {
      ...options,
      onError: (error, topic, partition) => this.#stopped(error, { topic, partition }),
      onReset: (reset) => Object.assign(this.assignment.get(reset)!, { position: null }),
      onFetched: () => settings.global.values['enable.partition.eof'] && this.queue.changed(),
    });
    const committer = new Committer({
      ...{ settings: parts.settings, link, groupId },
      hasMemberEpochs: !isClassic,
      commitsAsNonMember: true,
      identity: () => this.group.identity,
      refused: (identity, code) => this.group.commitRefused(identity, code),
    });
    const afterCommits = (callback: () => void): void => committer.whenIdle(callback);
    const startingPoints = new StartingPoints({
      ...{ settings: parts.settings, reset: options.autoOffsetReset!, committer, reader },
      apiTimeoutUs: member.requestTimeoutUs,
      failed: (error) => this.#notStarted(error),
      started: (partition, committed) =>
        Object.assign(this.assignment.get(partition)!, {
          hasStarted: true,
          committed: committed ?? -1,
        }),
    });
    const assignment = new Assignment({ session, reader, startingPoints, afterCommits });
    const isCooperative = assignors === null || assignors[0]!.protocol === 'cooperative';
    const rebalances = new Rebalances({
      ...{ session, isCooperative, afterCommits, hasCallback: callbacks.has('rebalance_cb') },
      apply: (assigns, partitions) => this.#applyByDefault(assigns, partitions),
    });
    const onError = (code: number): void => this.queue.addError(code);
    this.group = new Group({ session, member, assignors, link, rebalances, onError });
    this.commits = new Commits({
      ...{ session, committer, assignment, timeoutUs: member.sessionTimeoutUs },
      isObserved: callbacks.has('offset_commit_cb'),
      isLost: () => rebalances.isLost,
      isFatal: () => this.group.errors.isFatal,
      isSteady: () => !rebalances.isBusy && !this.group.isJoining,
    });
    this.queue = new ConsumerQueue({
      ...{ session, reader, assignment },
      isRebalancing: () => rebalances.isBusy,
      polls: (isPolling) => this.group.polls(isPolling),
    });
    this.groupId = groupId;
    this.session = session.start();
    this.committer = committer;
    this.assignment = assignment;
    this.rebalances = rebalances;
    this.#link = link;
    this.#reader = reader;
    this.#startingPoints = startingPoints;
    this.#isCooperative = isCooperative;
    session.onEvent = () => this.queue.changed();
  }

  get protocol(): 'NONE' | 'EAGER' | 'COOPERATIVE' {
    if (this.#isClosing || !this.rebalances.hasJoined) return 'NONE';
    return this.#isCooperative ? 'COOPERATIVE' : 'EAGER';
  }

  /** While the consumer closes, every change unassigns all partitions. */
  change(method: AssignMethod, partitions: readonly OffsetToCommit[]): PlainError | null {
    const error = this.#isClosing ? null : this.#problemOf(method, partitions);
    if (error !== null) return error;
    const { assignment } = this;
    if (method === 'assign' || this.#isClosing) this.#remove(assignment.all);
    else if (method === 'incrementalUnassign')
      this.#remove(partitions.map((one) => assignment.get(one)!));
    if (method !== 'incrementalUnassign' && !this.#isClosing) assignment.add(partitions);
    this.rebalances.applied();
    this.queue.changed();
    return null;
  }

  /** Revokes, commits and leaves the group. It waits for the application's rebalance callback. */
  close(done: () => void): void {
    const { session, rebalances, committer } = this;
    this.#isClosing = true;
    this.commits.close();
    this.queue.close();
    const left = new Promise<void>((resolve) => this.group.leave(resolve));
    const revoked = new Promise<void>((resolve) => rebalances.whenIdle(resolve));
    void revoked.then(async () => {
      this.#remove(this.assignment.all);
      await new Promise<void>((resolve) => committer.whenIdle(resolve));
      const late = new Promise<void>((resolve) => session.bridge.timeout(leaveTimeoutMs, resolve));
      await Promise.race([left, late]);
      session.serveEvents();
      for (const part of [this.group, this.#startingPoints, this.#link, committer]) part.close();
      this.#reader.close();
      session.close();
      done();
    });
  }

  #remove(partitions: readonly Assigned[]): void {
    this.commits.unassigning(partitions);
    this.assignment.remove(partitions);
  }

  #applyByDefault(assigns: boolean, partitions: readonly TopicPartition[]): void {
    const { OFFSET_STORED: offset } = logicalOffsets;
    const changed = partitions
      .filter((one) => !this.#isCooperative || assigns === !this.assignment.get(one))
      .map((one) => ({ ...one, offset: assigns ? noOffset : offset }));
    if (!this.#isCooperative) this.change('assign', assigns ? changed : []);
    else this.change(assigns ? 'incrementalAssign' : 'incrementalUnassign', changed);
  }

  #problemOf(method: AssignMethod, partitions: readonly OffsetToCommit[]): PlainError | null {
    const { protocol } = this;
    if (protocol === (method === 'assign' ? 'COOPERATIVE' : 'EAGER')) {
      const calls =
        method === 'assign' ? 'incremental_assign() or incremental_unassign()' : 'assign()';
      const how = `using ${calls} when rebalance protocol type is ${protocol}`;
      return plainError(codes.state, `Changes to the current assignment must be made ${how}`);
    }
    if (new Set(partitions.map(keyOf)).size < partitions.length)
      return plainError(codes.invalidArgument);
    for (const one of partitions) {
      const [name, isAssigned] = [`${one.topic} [${one.partition}]`, !!this.assignment.get(one)];
      if (method === 'incrementalAssign' && isAssigned)
        return plainError(codes.conflict, `${name} is already part of the current assignment`);
      if (method === 'incrementalUnassign' && !isAssigned) {
        const why = "can't be unassigned since it is not in the current assignment";
        return plainError(codes.invalidArgument, `${name} ${why}`);
      }
    }
    return null;
  }

  /** librdkafka does not ask again for a committed offset that it was denied. */
  #notStarted(error: ClientError): void {
    if (error.kind !== 'timeout') this.queue.addError(codeOf(error));
    const isDenied = ({ topic }: Assigned): boolean =>
      error.code === errorCode.groupAuthorizationFailed ||
      this.session.parts.cache.topicError(topic) === errorCode.topicAuthorizationFailed;
    this.#startingPoints.remove(this.assignment.all.filter(isDenied));
  }

  /** Our reader stops a partition at any error. librdkafka goes on, unless it has no offset. */
  #stopped(error: ClientError, { topic, partition }: TopicPartition): void {
    const assigned = this.assignment.get({ topic, partition })!;
    const position = this.#reader.position(topic, partition);
    const isDenied = error.code === errorCode.topicAuthorizationFailed;
    if (!isDenied || assigned.deniedAt !== position) this.queue.addError(codeOf(error));
    if (isDenied) assigned.deniedAt = position;
    const next = error instanceof BadBatchError ? error.nextOffset : position;
    if (next === null || !['broker', 'corrupt-records'].includes(error.kind)) return;
    this.session.bridge.host.timers.after(fetchBackoffUs, () => {
      const isSame = this.assignment.get({ topic, partition }) === assigned;
      if (isSame && this.#reader.position(topic, partition) === position)
        this.#reader.seek(topic, partition, next);
    });
  }
}
