/**
 * Lists the unfinished work of the services. `unfinishedWork` is pure: `state.ts` reads its input
 * from the trial, and `deadline.ts` says how long the trial waits for each item.
 */

import type { Micros, Offset } from '../../base/ids.ts';
import type { EventOrigin } from '../../services/observed/effects.ts';
import { isCatchingUp, type Lane, unservedIn } from '../../services/recovery/lane.ts';
import { isSustained, momentUs, timeoutUs, usualUs } from '../../services/recovery/times.ts';

export interface Subject {
  readonly name: string;
  readonly service: string;
  readonly machine: string;
}

export interface Work extends Subject {
  readonly kind:
    | Lane['kind']
    | 'accepted-input'
    | 'partition'
    | 'commit'
    | 'instance'
    | 'result'
    | 'destination'
    | 'transaction'
    | 'start'
    | 'output';
  readonly lane?: Lane;
  readonly partition?: PartitionState;
  /** Whether the consumer has stopped fetching the partition, so more input cannot wake it. */
  readonly isBlocked?: boolean;
  /**
   * The time from which the trial has awaited a commit or write. It is set only if that commit or
   * write is optional, meaning that a correct service may never make it.
   */
  readonly optionalSinceUs?: Micros;
  /**
   * Whether a fault, stored data or a pending call could explain a long delay of this work, so that
   * the trial may wait longer. Set only once the load has ended.
   */
  readonly mayBeLate?: boolean;
}

/** One partition of one consumer group, or of a consumer without a group. */
export interface PartitionState extends Subject {
  /** The name of the consumer group or standalone consumer, such as `group billing`. */
  readonly reader: string;
  /** When the oldest record that the reader has not consumed was written. Infinity if none. */
  readonly unpassedUs: Micros;
  /** When the oldest unfetched record was written. Infinity if there is none. */
  readonly unfetchedUs: Micros;
  /**
   * When the oldest record past the committed offset was written. Infinity if there is no such
   * record, or if no offset has been committed yet.
   */
  readonly uncommittedUs: Micros;
  readonly lastInputUs: Micros;
  /** The offset commits for this partition, oldest first. */
  readonly commits: readonly { readonly atUs: Micros; readonly offset: Offset }[];
  /** The partition is so new that the client may not know it. */
  readonly mayBeUnknown: boolean;
}

export interface InstanceState extends Omit<Subject, 'name'> {
  /**
   * What the instance currently acts as (`a server`, or `a member of group <id>`), mapped to the
   * time when it was last seen doing so.
   */
  readonly roles: ReadonlyMap<string, Micros>;
  /** The keys of `roles` that all instances of the service have had at once, at some time. */
  readonly sharedRoles: readonly string[];
}

export interface DestinationState extends Subject {
  /** When the service wrote to this destination, oldest first. */
  readonly writesUs: readonly Micros[];
  readonly isRegular: boolean;
}

/**
 * The state from which to decide whether the services have recovered from a fault. They must make
 * progress with the inputs that were sent up to `cutoffUs`.
 */
export interface AfterFault {
  readonly after: 'fault';
  readonly nowUs: Micros;
  readonly faultEndUs: Micros;
  readonly cutoffUs: Micros;
  /**
   * Whether the next fault is scripted in the scenario. Such a fault is postponed only for work
   * that is known to be missing, so a single write counts as proof that writing has resumed.
   */
  readonly isScripted: boolean;
  /** Whether the load may send more inputs. */
  readonly isLoading: boolean;
  readonly routes: readonly Lane[];
  readonly instances: readonly InstanceState[];
  /**
   * The services' progress with Kafka records. Null if this wait for recovery covers only HTTP
   * routes and instances; records are then checked at the end of the trial.
   */
  readonly records: RecordsState | null;
  serviceOf(origin: EventOrigin): string | undefined;
}

/**
 * The services' progress in consuming records and writing outputs. The members that are expensive
 * to compute are functions, so that they run only when needed.
 */
export interface RecordsState {
  readonly partitions: readonly PartitionState[];
  readonly flows: readonly Lane[];
  lastWriteUs(service: string): Micros;
  /**
   * Returns the aggregates and joins that have stalled without reflecting some input that was sent
   * up to `AfterFault.cutoffUs`.
   */
  staleResults(): readonly Subject[];
  destinations(): readonly DestinationState[];
  /** When the load sent each input, in order. */
  inputsUs(): readonly Micros[];
}

/** The state from which to decide whether the services have finished all work after the load. */
export interface AfterLoad {
  readonly after: 'load';
  readonly nowUs: Micros;
  readonly hadFault: boolean;
  /** Whether a process is still waiting for a response that a fault withholds. */
  readonly hasOpenHang: boolean;
  readonly partitions: readonly PartitionState[];
  readonly openTransactions: readonly Subject[];
  /**
   * The processes whose start-up may be unfinished: those still joining a consumer group, and those
   * that exited with an error (at `failedUs`).
   */
  readonly starts: readonly (Subject & { readonly failedUs?: Micros })[];
  /** The entry of the scenario's `expect` that is still waiting for an output, or null. */
  readonly missingOutput: { readonly name: string; readonly mayStillArrive: boolean } | null;
}

/** Lists the unfinished work. Items for which `counts` returns false are left out. */
export function unfinishedWork(
  state: AfterFault | AfterLoad,
  counts: (work: Work) => boolean = () => true,
): Work[] {
  if (state.after === 'load') return workAfterLoad(state).filter(counts);
  const { records } = state;
  const serving = [...downRoutes(state), ...absentInstances(state.instances, state.faultEndUs)];
  // Three searches for unfinished work, of which only the first with a result is used: a stalled
  // consumer explains missing commits, and missing commits explain missing results.
  const stages = records && [
    () => [
      ...stalledPartitions(state, records),
      ...stalledFlows(state, records),
      ...awaitedInputs(state, records),
    ],
    () => missingCommits(state, records),
    () => [...staleResults(records), ...silentDestinations(state, records)],
  ];
  const first = stages
    ?.values()
    .map((stage) => stage().filter(counts))
    .find(({ length }) => length > 0);
  return [...(first ?? []), ...serving.filter(counts)];
}

function workAfterLoad(state: AfterLoad): Work[] {
  const { nowUs, missingOutput: output } = state;
  return [
    ...state.partitions
      .filter(({ unpassedUs }) => unpassedUs < Infinity)
      .map((one): Work => ({ ...ofPartition(one), mayBeLate: state.hadFault })),
    ...state.openTransactions.map(
      (one): Work => ({ ...one, kind: 'transaction', mayBeLate: state.hasOpenHang }),
    ),
    // After an error exit, wait `timeoutUs` to see whether the restarted process stays up.
    ...state.starts
      .filter(({ failedUs = nowUs }) => nowUs - failedUs < timeoutUs)
      .map((one): Work => ({ ...one, kind: 'start' })),
    // The output could come from any service, so it is attributed to the scenario's `expect`.
    ...(output ? [output] : []).map(
      ({ name, mayStillArrive: mayBeLate }): Work => ({
        kind: 'output',
        name,
        service: 'expect',
        machine: '',
        mayBeLate,
      }),
    ),
  ];
}

function ofPartition(partition: PartitionState): Work {
  const { name, service, machine } = partition;
  return { kind: 'partition', name, service, machine, partition };
}

/**
 * Returns the work item for a stalled input stream (`lane`), attributed to the service that last
 * handled one of its inputs. Returns none if no input was ever handled: nothing has to recover.
 */
function ofLane({ serviceOf }: AfterFault, lane: Lane): Work[] {
  const origin = lane.inputs.findLast(({ served }) => served)?.served;
  const service = origin && serviceOf(origin);
  if (service === undefined) return [];
  return [{ kind: lane.kind, name: lane.name, service, machine: origin!.machine, lane }];
}

const isFedBy = (lane: Lane, { name }: PartitionState): boolean => lane.name.startsWith(`${name} `);

const hasOutputSince = (
  { serviceOf }: AfterFault,
  lane: Lane,
  service: string,
  sinceUs: Micros,
): boolean =>
  lane.inputs.some(
    ({ served }) => served && served.atUs > sinceUs && serviceOf(served) === service,
  );

function commitsGoOn({ commits }: PartitionState, sinceUs: Micros): boolean {
  let most = commits.findLast(({ atUs }) => atUs <= sinceUs)?.offset ?? 0;
  const advancesUs: Micros[] = [];
  for (const { atUs, offset } of commits) {
    if (atUs <= sinceUs || offset <= most) continue;
    most = offset;
    advancesUs.push(atUs);
  }
  return isSustained(advancesUs);
}

function stalledPartitions(state: AfterFault, { partitions, flows }: RecordsState): Work[] {
  const { cutoffUs } = state;
  return partitions.flatMap((one) => {
    if (one.unpassedUs > cutoffUs || commitsGoOn(one, cutoffUs)) return [];
    const isBlocked = one.unfetchedUs <= cutoffUs;
    const hasOutput = (lane: Lane): boolean =>
      isFedBy(lane, one) && hasOutputSince(state, lane, one.service, cutoffUs);
    return isBlocked || !flows.some(hasOutput) ? { ...ofPartition(one), isBlocked } : [];
  });
}

/**
 * Returns when the flow of `lane` got its first input since the fault that its filter has not
 * rejected, or Infinity. Lanes without any output do not count, because they have nothing to
 * recover. Without a filter, and before a scripted fault, it returns the usual cutoff.
 */
function nextInputUs(state: AfterFault, all: readonly Lane[], { filter }: Lane): Micros {
  if (filter === undefined || state.isScripted) return state.cutoffUs;
  const firstsUs = all
    .filter((one) => one.filter === filter && one.inputs.some(({ served }) => served))
    .flatMap(({ inputs }) => inputs.find(({ atUs }) => atUs >= state.faultEndUs)?.atUs ?? []);
  return Math.min(...firstsUs);
}

/** Returns the lanes that wait for an input that their filter accepts, for at most `timeoutUs`. */
function awaitedInputs(state: AfterFault, { flows }: RecordsState): Work[] {
  if (!state.isLoading || state.nowUs >= state.cutoffUs + timeoutUs) return [];
  return flows
    .filter((lane) => nextInputUs(state, flows, lane) === Infinity)
    .flatMap((lane) => ofLane(state, lane))
    .map(({ name, service, machine }) => ({ kind: 'accepted-input', name, service, machine }));
}

/** Returns when the oldest input of a filtered flow was written that a reader has not consumed. */
export const oldestUnconsumedUs = ({ partitions, flows }: RecordsState): Micros =>
  Math.min(
    ...partitions
      .filter((one) => flows.some((lane) => lane.filter && isFedBy(lane, one)))
      .map(({ unpassedUs }) => unpassedUs),
  );

function stalledFlows(state: AfterFault, { flows }: RecordsState): Work[] {
  const { nowUs } = state;
  return flows.flatMap((lane) => {
    // An input that the filter has rejected shows no recovery, so the next one takes its place.
    const nextUs = Math.min(nextInputUs(state, flows, lane), state.cutoffUs + timeoutUs);
    const cutoffUs = Math.max(state.cutoffUs, nextUs);
    const waiting = unservedIn(lane);
    if ((waiting[0]?.atUs ?? Infinity) > cutoffUs || isCatchingUp(lane, state.cutoffUs)) return [];
    // Count these inputs as stalled only if one of those waiting requires an output or is recent.
    // Otherwise, the lack of outputs does not show whether the service works.
    const canShow = waiting.some(({ atUs, isRequired }) => isRequired || nowUs - atUs < usualUs);
    return canShow ? ofLane(state, lane) : [];
  });
}

/**
 * Returns the consumers whose offset commits are overdue, except those whose outputs a declared
 * `flow()` checks. For the rest, only a commit shows progress, because clients prefetch records.
 */
function missingCommits(state: AfterFault, records: RecordsState): Work[] {
  const { cutoffUs, nowUs } = state;
  const byReader = Map.groupBy(records.partitions, ({ reader }) => reader);
  return [...byReader.values()].flatMap((own) => {
    const due = own.filter((one) => one.uncommittedUs <= cutoffUs && !commitsGoOn(one, cutoffUs));
    if (due[0] === undefined) return [];
    const { service, reader } = due[0];
    const isOwn = (lane: Lane): boolean =>
      own.some((one) => isFedBy(lane, one)) || hasOutputSince(state, lane, service, -1);
    if (records.flows.some(isOwn)) return [];
    // A service may commit rarely, so a commit is required only if the service is idle: it has had
    // recent input, but has written nothing recently.
    const isIdle =
      due.some(({ lastInputUs }) => nowUs - lastInputUs < usualUs) &&
      nowUs - records.lastWriteUs(service) >= usualUs;
    const work: Work = { ...ofPartition(due[0]), kind: 'commit', name: reader };
    return isIdle ? work : { ...work, optionalSinceUs: cutoffUs };
  });
}

const staleResults = (records: RecordsState): Work[] =>
  records.staleResults().map((one) => ({ ...one, kind: 'result' }));

/**
 * Returns the destinations that a service wrote to regularly, but has not resumed writing to since
 * the fault. This work is optional, because there may be nothing more to write.
 */
function silentDestinations({ cutoffUs, isScripted }: AfterFault, records: RecordsState): Work[] {
  const destinations = records.destinations();
  const inputsUs = destinations.length > 0 ? records.inputsUs() : [];
  const inputUs = inputsUs.findLast((one) => one <= cutoffUs);
  if (inputUs === undefined) return [];
  // Whether the writes at `timesUs` show that writing has resumed. One write long after the input
  // may only be backlog, so it counts only if more writes follow, the load had already ended, or
  // the next fault is scripted.
  const hasResumed = (timesUs: readonly Micros[]): boolean =>
    timesUs[0] !== undefined &&
    (isScripted ||
      timesUs[0] - inputUs < momentUs ||
      isSustained(timesUs) ||
      inputsUs.at(-1)! < timesUs[0] - momentUs);
  return destinations
    .filter((one) => !hasResumed(one.writesUs.filter((atUs) => atUs >= inputUs)) && one.isRegular)
    .map(({ name, service, machine, writesUs }) => {
      const optionalSinceUs = Math.max(inputUs, writesUs.at(-1)!);
      return { kind: 'destination', name, service, machine, optionalSinceUs };
    });
}

/**
 * The number of handled requests from which an HTTP path is expected to be requested again. A path
 * with fewer may contain an id, and so never recur.
 */
const leastRequests = 3;

function downRoutes(state: AfterFault): Work[] {
  const { faultEndUs, cutoffUs, nowUs } = state;
  return state.routes.flatMap((lane) => {
    const [served, last] = [lane.inputs.filter((one) => one.served), lane.inputs.at(-1)!];
    const silentUs = nowUs - last.atUs;
    // A hanging request is recorded only when it times out. So a route with no recent request on
    // record may have one hanging, until the request timeout has passed.
    const mayHang = silentUs < timeoutUs + momentUs && served.length >= leastRequests;
    const isDown = last.served
      ? last.atUs < faultEndUs && mayHang
      : silentUs < usualUs && served.every(({ atUs }) => atUs < cutoffUs);
    return isDown ? ofLane(state, lane) : [];
  });
}

/**
 * Returns the instances that have not resumed a role (server, or member of a consumer group) since
 * `sinceUs`. A role counts only if all instances of the service once had it, and one has it now.
 */
export const absentInstances = (instances: readonly InstanceState[], sinceUs: Micros): Work[] =>
  instances.flatMap(({ service, machine, roles, sharedRoles }) =>
    sharedRoles
      .filter((role) => (roles.get(role) ?? -1) < sinceUs)
      .filter((role) => instances.some((one) => one.service === service && one.roles.has(role)))
      .map((role) => ({ kind: 'instance', name: `${machine} as ${role}`, service, machine })),
  );
