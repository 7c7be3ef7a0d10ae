/**
 * Finds what does not work again after a fault: a partition, a route, a flow, a result or an
 * instance. It asks for progress only. Whether every record arrives is checked at the end.
 */

import { getOrCreate } from '../../base/collections.ts';
import type { Micros } from '../../base/ids.ts';
import { secondsToMicros } from '../../base/time.ts';
import { lanesOfRoutes } from '../../dependencies/registry.ts';
import { FlowCheck } from '../../services/checks/flow/check.ts';
import { instancesOf } from '../../services/context/machines.ts';
import { isKept } from '../../services/effects/table/row.ts';
import { tableOf } from '../../services/effects/table/table.ts';
import type { LoadState } from '../../services/load/pace.ts';
import { Destinations } from '../../services/recovery/destinations.ts';
import { driedUpUs, isCatchingUp, type Lane, unservedIn } from '../../services/recovery/lane.ts';
import { isSustained } from '../../services/recovery/sustained.ts';
import { behindOf, isFinished } from '../checks/progress.ts';
import { ownerOf, type Reader } from '../checks/readers.ts';
import type { KafkaContext } from '../context.ts';
import { loadMachine } from '../load/load.ts';
import { isFinal } from '../observe/observed.ts';
import { isStored } from '../record-trail.ts';
import { ResultCheck } from '../results/check.ts';

export interface Lapse {
  readonly kind: Lane['kind'] | 'partition' | 'commit' | 'instance' | 'result' | 'destination';
  readonly name: string;
  readonly service: string;
  readonly machine: string;
  readonly lane?: Lane;
  /** Its consumer does not even fetch, so more input cannot make it go on. */
  readonly isBlocked?: boolean;
}

export interface Subjects {
  readonly context: KafkaContext;
  readonly load: LoadState;
  readonly readers: readonly Reader[];
  readonly flows: readonly object[];
  readonly handled: readonly object[];
  readonly readEnds: readonly object[];
  readonly completed: ReadonlySet<string>;
}

/** A request that hangs is known only when the load's timeout of 30 s has passed. */
const timesOutUs = secondsToMicros(35);
/** Twice the longest usual interval of commits. */
const commitsWithinUs = secondsToMicros(120);
/** A path with fewer served requests may contain an id, and never be requested again. */
const leastRequests = 3;

export class Lapses {
  readonly destinations: Destinations;
  readonly #subjects: Subjects;
  /** By service, the roles (server, group member) that all its instances once shared. */
  readonly #roles = new Map<string, Set<string>>();
  /** The groups that commit too rarely for their commits to show progress. */
  readonly #rareCommitters = new Set<string>();

  constructor(subjects: Subjects) {
    this.#subjects = subjects;
    this.destinations = new Destinations(subjects.context, () => subjects.readEnds.length > 0);
  }

  get lanes(): Lane[] {
    return [...lanesOfRoutes(this.#subjects.context), ...this.#flowLanes];
  }

  askFiltersUntil(untilUs: Micros): void {
    for (const one of this.#subjects.flows)
      if (one instanceof FlowCheck) one.askFilterUntil(untilUs);
  }

  /** The routes that have served no request since the fault ended, or fail since `cutoffUs`. */
  ofRoutes(endUs: Micros, cutoffUs: Micros): Lapse[] {
    const { context } = this.#subjects;
    return lanesOfRoutes(context).flatMap((lane) => {
      const [served, last] = [lane.inputs.filter((one) => one.served), lane.inputs.at(-1)!];
      const silentUs = context.now() - last.atUs;
      const isLapse = last.served
        ? last.atUs < endUs && silentUs < timesOutUs && served.length >= leastRequests
        : silentUs < driedUpUs && served.every(({ atUs }) => atUs < cutoffUs);
      return isLapse ? this.#ofLane(lane) : [];
    });
  }

  /**
   * The partitions and flows with open inputs from before `cutoffUs`, and no lasting progress.
   * `isScripted`: the next fault keeps its time unless work is known to be missing.
   */
  ofRecords(cutoffUs: Micros, isScripted: boolean): Lapse[] {
    const lanes = this.#flowLanes;
    const { readers, context } = this.#subjects;
    const isStalled = (lane: Lane): boolean => {
      const waiting = unservedIn(lane);
      if (waiting[0] === undefined || waiting[0].atUs > cutoffUs) return false;
      if (isCatchingUp(lane, cutoffUs)) return false;
      return waiting.some(({ atUs, isRequired }) => isRequired || context.now() - atUs < driedUpUs);
    };
    const lapses = [
      ...readers.flatMap((reader) => this.#ofReader(reader, cutoffUs, lanes)),
      ...lanes.filter(isStalled).flatMap((lane) => this.#ofLane(lane)),
    ];
    // Stale results and silent destinations cost more to find, so they come last.
    if (lapses.length > 0) return lapses;
    return [...this.#ofResults(cutoffUs), ...this.#ofDestinations(cutoffUs, isScripted)];
  }

  /** The instances that have stopped listening or left their group, while another has not. */
  ofInstances(endUs: Micros): Lapse[] {
    const { context, completed } = this.#subjects;
    return [...instancesOf(context)].flatMap(([service, all]) => {
      const machines = all.filter((one) => !completed.has(one));
      const roles = machines.map((one) => this.#rolesOf(one, 0));
      const shared = getOrCreate(this.#roles, service, () => new Set<string>());
      for (const role of roles[1] ?? [])
        if (roles.every((own) => own.includes(role))) shared.add(role);
      return machines.flatMap((machine) =>
        [...shared]
          .filter(
            (role) => roles.flat().includes(role) && !this.#rolesOf(machine, endUs).includes(role),
          )
          .map(
            (role): Lapse => ({
              kind: 'instance',
              name: `${machine} as ${role}`,
              service,
              machine,
            }),
          ),
      );
    });
  }

  #ofResults(cutoffUs: Micros): Lapse[] {
    const { flows, context } = this.#subjects;
    return flows
      .filter((one) => one instanceof ResultCheck)
      .flatMap((check): Lapse[] => {
        const origin = check.stalledAt(cutoffUs);
        const writer = origin && context.processes.of(origin);
        if (!writer || context.findings.isRelaxed(check.properties[0], writer.service)) return [];
        const { service, machine } = writer;
        return [{ kind: 'result', name: check.name, service, machine }];
      });
  }

  /** Only `handled` and `read` ends need this: other checks know which outputs are missing. */
  #ofDestinations(cutoffUs: Micros, isScripted: boolean): Lapse[] {
    const { handled, readEnds, context, load } = this.#subjects;
    if (handled.length + readEnds.length === 0) return [];
    const sentUs = context.history.observed.events.flatMap((one) => {
      if (one.is === 'request') return one.atUs > cutoffUs ? one.atUs : one.sentUs;
      return one.is === 'produce' && one.machine === loadMachine ? one.atUs : [];
    });
    const rowsUs = load.rows.map(({ atUs }) => atUs);
    const inputsUs = rowsUs.length === 0 ? sentUs : sentUs.concat(rowsUs).sort((a, b) => a - b);
    return this.destinations
      .silentSince(cutoffUs, inputsUs, isScripted)
      .map(({ name, service, writes }) => ({
        kind: 'destination',
        name,
        service,
        machine: writes.at(-1)!.machine,
      }));
  }

  #rolesOf(machine: string, sinceUs: Micros): string[] {
    const { observer, router, now } = this.#subjects.context;
    const running = observer.processes.on(machine).find(({ end }) => end === null);
    if (running === undefined) return [];
    const groups = [...running.groups].filter(
      ([, { leftUs, heardUs = -1, sessionTimeoutMs }]) =>
        leftUs === null && heardUs >= Math.max(sinceUs, now() - 1_000 * sessionTimeoutMs),
    );
    const listens = [...running.ports].some((port) =>
      router.isReady({ host: machine, port }, machine),
    );
    return [
      ...groups.map(([group]) => `a member of group ${group}`),
      ...(listens ? ['a server'] : []),
    ];
  }

  get #flowLanes(): Lane[] {
    return this.#subjects.flows.flatMap((one) => (one instanceof FlowCheck ? one.lanes : []));
  }

  /** A lane that has never been served has nothing to recover. */
  #ofLane(lane: Lane): Lapse[] {
    const origin = lane.inputs.findLast(({ served }) => served)?.served;
    const server = origin && this.#subjects.context.processes.of(origin);
    if (server === undefined) return [];
    const [{ kind, name }, { service, machine }] = [lane, server];
    return [{ kind, name, service, machine, lane }];
  }

  /** Without a flow, only a commit shows that a client which fetches ahead handles its records. */
  #ofReader(reader: Reader, cutoffUs: Micros, lanes: readonly Lane[]): Lapse[] {
    const { context } = this.#subjects;
    const [{ service, group, partitions, processes }, logs] = [reader, context.logs()];
    const commits = context.history.observed
      .of('commit')
      .filter((one) => one.group === group && isStored(one) && isFinal(one));
    const hasAdvanced = (partition: string): boolean => {
      const own = commits.filter((one) => one.partition === partition);
      let most = own.findLast(({ atUs }) => atUs <= cutoffUs)?.offset ?? 0;
      const advancesUs: Micros[] = [];
      for (const { atUs, offset } of own) {
        if (atUs <= cutoffUs || offset <= most) continue;
        most = offset;
        advancesUs.push(atUs);
      }
      return isSustained(advancesUs);
    };
    const lapseOf = (kind: Lapse['kind'], name: string): Lapse[] =>
      hasAdvanced(name) ? [] : [{ kind, name, service, machine: processes.at(-1)!.machine }];
    const behind = behindOf(context, reader, logs)
      .filter(({ record }) => record.write.atUs <= cutoffUs)
      .flatMap(({ log: { partition, records } }) => {
        const fetched = ownerOf(reader, partition)?.positionOf(partition)?.offset ?? -1;
        const isBlocked = records.some(
          ({ offset, write }) => offset >= fetched && write.atUs <= cutoffUs,
        );
        const hasOutput = ({ name, inputs }: Lane): boolean =>
          name.startsWith(`${partition} `) &&
          inputs.some(
            ({ served }) =>
              served && served.atUs > cutoffUs && context.processes.of(served)?.service === service,
          );
        if (!isBlocked && lanes.some(hasOutput)) return [];
        return lapseOf('partition', partition).map((one) => ({ ...one, isBlocked }));
      });
    if (behind.length > 0) return isFinished(context, reader, logs) ? [] : behind;
    const hasFlow = lanes.some(
      ({ name, inputs }) =>
        partitions.some((one) => name.startsWith(`${one} `)) ||
        inputs.some(({ served }) => served && context.processes.of(served)?.service === service),
    );
    if (hasFlow || commits.length === 0 || this.#rareCommitters.has(group!)) return [];
    const uncommitted = partitions.flatMap((partition) => {
      const committed = context.committedOffset(group!, partition);
      const due = logs(partition).records.findLast(({ write }) => write.atUs <= cutoffUs);
      return committed >= 0 && due && due.offset > committed ? lapseOf('commit', partition) : [];
    });
    if (uncommitted.length === 0 || context.now() - cutoffUs < commitsWithinUs) return uncommitted;
    const isWriting = tableOf(context).some(
      (row) =>
        context.now() - row.origin.atUs < driedUpUs &&
        isKept(row) &&
        context.processes.of(row.origin)?.service === service,
    );
    const hasInput = uncommitted.some(
      ({ name }) => context.now() - logs(name).records.at(-1)!.write.atUs < driedUpUs,
    );
    if (hasInput && !isWriting) return uncommitted;
    this.#rareCommitters.add(group!);
    const message = `group ${group} has not committed ${uncommitted[0]!.name} for two minutes, so its commits do not show whether it recovers. Add a flow`;
    context.findings.warnings.add('recovery-not-checked', service, message);
    return [];
  }
}
