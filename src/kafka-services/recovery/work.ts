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
  /** Since when a commit or write is missing. Set only if a correct service may never make it. */
  readonly optionalSinceUs?: Micros;
  /** After the load: whether a fault, stored data or a pending call can explain a long delay. */
  readonly mayBeLate?: boolean;
}

/** One partition of one consumer group, or of a consumer without a group. */
export interface PartitionState extends Subject {
  /** Such as `group billing`. */
  readonly reader: string;
  /** When the oldest record that the reader has not consumed was written. Infinity if none. */
  readonly unpassedUs: Micros;
  /** When the oldest unfetched record was written. Infinity if there is none. */
  readonly unfetchedUs: Micros;
  /** When the oldest uncommitted record was written. Infinity if none, or before any commit. */
  readonly uncommittedUs: Micros;
  readonly lastInputUs: Micros;
  /** In order of time. */
  readonly commits: readonly { readonly atUs: Micros; readonly offset: Offset }[];
  /** The partition is so new that the client may not know it. */
  readonly mayBeUnknown: boolean;
}

export interface InstanceState extends Omit<Subject, 'name'> {
  /** The instance's current roles, such as `a server`, and when it was last seen in each. */
  readonly roles: ReadonlyMap<string, Micros>;
  /** The roles that all instances of its service once had at the same time. */
  readonly sharedRoles: readonly string[];
}

export interface DestinationState extends Subject {
  /** In order of time. */
  readonly writesUs: readonly Micros[];
  readonly isRegular: boolean;
}

/** Between faults, the services must make progress with the inputs up to `cutoffUs`. */
export interface AfterFault {
  readonly after: 'fault';
  readonly nowUs: Micros;
  readonly faultEndUs: Micros;
  readonly cutoffUs: Micros;
  /** Whether the next fault is scripted. Only work that is known to be missing delays it. */
  readonly isScripted: boolean;
  readonly routes: readonly Lane[];
  readonly instances: readonly InstanceState[];
  /** Null if this wait ignores records, which are then checked at the end of the trial. */
  readonly records: RecordsState | null;
  serviceOf(origin: EventOrigin): string | undefined;
}

/** The function members are expensive to compute, so they are called only when needed. */
export interface RecordsState {
  readonly partitions: readonly PartitionState[];
  readonly flows: readonly Lane[];
  lastWriteUs(service: string): Micros;
  /** The aggregates and joins that do not reflect an input up to the cutoff, and have stalled. */
  staleResults(): readonly Subject[];
  destinations(): readonly DestinationState[];
  /** When the load sent each input, in order. */
  inputsUs(): readonly Micros[];
}

/** After the load, the services must finish everything. */
export interface AfterLoad {
  readonly after: 'load';
  readonly nowUs: Micros;
  readonly hadFault: boolean;
  /** Whether a process is still waiting for a response that a fault withholds. */
  readonly hasOpenHang: boolean;
  readonly partitions: readonly PartitionState[];
  readonly openTransactions: readonly Subject[];
  /** The processes that are joining a group, and those that exited with an error at `failedUs`. */
  readonly starts: readonly (Subject & { readonly failedUs?: Micros })[];
  /** The expectation that lacks an output, if there is one. */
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
  // Only the first stage that finds work counts: a stalled consumer explains missing commits, and
  // missing commits explain missing results.
  const stages = records && [
    () => [...stalledPartitions(state, records), ...stalledFlows(state, records)],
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

/** The work item for a lane. A lane that was never served has nothing to recover, so gets none. */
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

function stalledFlows(state: AfterFault, { flows }: RecordsState): Work[] {
  const { cutoffUs, nowUs } = state;
  return flows.flatMap((lane) => {
    const waiting = unservedIn(lane);
    if ((waiting[0]?.atUs ?? Infinity) > cutoffUs || isCatchingUp(lane, cutoffUs)) return [];
    // A lane with no required output pending and no recent input cannot show whether it works.
    const canShow = waiting.some(({ atUs, isRequired }) => isRequired || nowUs - atUs < usualUs);
    return canShow ? ofLane(state, lane) : [];
  });
}

/**
 * The readers without a flow whose commits are overdue. Clients prefetch, so only a commit shows
 * that such a reader processes its records.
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
    // The commit is optional if the service still writes or gets no input, as it may commit rarely.
    const isIdle =
      due.some(({ lastInputUs }) => nowUs - lastInputUs < usualUs) &&
      nowUs - records.lastWriteUs(service) >= usualUs;
    const work: Work = { ...ofPartition(due[0]), kind: 'commit', name: reader };
    return isIdle ? work : { ...work, optionalSinceUs: cutoffUs };
  });
}

const staleResults = (records: RecordsState): Work[] =>
  records.staleResults().map((one) => ({ ...one, kind: 'result' }));

/** The destinations whose writes have not resumed. Optional: there may be nothing more to write. */
function silentDestinations({ cutoffUs, isScripted }: AfterFault, records: RecordsState): Work[] {
  const destinations = records.destinations();
  const inputsUs = destinations.length > 0 ? records.inputsUs() : [];
  const inputUs = inputsUs.findLast((one) => one <= cutoffUs);
  if (inputUs === undefined) return [];
  // One write long after the input may only be backlog. It counts as resumed only if writes
  // continue, or if the load had already ended.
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

/** A path that was served fewer times than this may contain an id, and never be requested again. */
const leastRequests = 3;

function downRoutes(state: AfterFault): Work[] {
  const { faultEndUs, cutoffUs, nowUs } = state;
  return state.routes.flatMap((lane) => {
    const [served, last] = [lane.inputs.filter((one) => one.served), lane.inputs.at(-1)!];
    const silentUs = nowUs - last.atUs;
    // A hanging request is recorded only when it times out, so silence may hide a hang.
    const mayHang = silentUs < timeoutUs + momentUs && served.length >= leastRequests;
    const isDown = last.served
      ? last.atUs < faultEndUs && mayHang
      : silentUs < usualUs && served.every(({ atUs }) => atUs < cutoffUs);
    return isDown ? ofLane(state, lane) : [];
  });
}

/** The instances not seen in a shared role since `sinceUs`, while some instance has that role. */
export const absentInstances = (instances: readonly InstanceState[], sinceUs: Micros): Work[] =>
  instances.flatMap(({ service, machine, roles, sharedRoles }) =>
    sharedRoles
      .filter((role) => (roles.get(role) ?? -1) < sinceUs)
      .filter((role) => instances.some((one) => one.service === service && one.roles.has(role)))
      .map((role) => ({ kind: 'instance', name: `${machine} as ${role}`, service, machine })),
  );
