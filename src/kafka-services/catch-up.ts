/**
 * One round of catching up: the services must process everything that the topics hold at its start.
 * Their outputs can be the inputs of others, so the runner starts rounds until nothing changes.
 */

import type { Micros } from '../base/ids.ts';
import { msToMicros, secondsToMicros } from '../base/time.ts';
import { catchUpMsOf } from '../services/context/machines.ts';
import { tableOf } from '../services/effects/table/table.ts';
import { finishedReader } from './checks/excuses.ts';
import { behindOf, isFinished, reportStuck, type Targets } from './checks/progress.ts';
import { mayBeUnknown, nameOfReader, type Reader } from './checks/readers.ts';
import type { ObservedTransaction } from './observe/transactions.ts';
import { hasOpenHang, mayStillArrive, patienceOf } from './recovery/patience.ts';
import { noteSlowness } from './recovery/recovery.ts';
import type { KafkaServices } from './services.ts';
import { serviceChecks } from './services.ts';
import { hasTime } from './waits.ts';

/** After an exit with an error, the next process must run this long to show that it can. */
const provenAfterUs = secondsToMicros(10);
const committedWithinUs = secondsToMicros(1);
const silentAfterUs = secondsToMicros(5);
const timersWithinUs = secondsToMicros(900);
const mostTimerWaits = 10;
/** A real process keeps its timers in its own memory, so it gets this long for any that it has. */
const unseenTimersUs = secondsToMicros(120);

export class CatchUp {
  /** Equal for two rounds if nothing was written between their starts. */
  readonly goal: string;
  /** Something had not caught up when its time was over. */
  isOverdue = false;
  readonly #services: KafkaServices;
  /** `catchUpWithinMs` counts from here. It is in the future while a timer is waited for. */
  #startUs: Micros;
  /** When each wait for timers began. */
  readonly #timerWaitsUs: Micros[] = [];
  /** When a reader, a transaction or a process was last waited for. */
  #busyUs: Micros;
  readonly #targets: Targets;
  readonly #open: readonly ObservedTransaction[];
  /** Readers that are excused or reported. The runner keeps the set across rounds. */
  readonly #settled: Set<string>;
  #matchedUs: Micros = Number.NEGATIVE_INFINITY;
  readonly #beganUs: Micros;
  /** The service that has needed more than its usual time, or `expect` for a late output. */
  #slow: string | undefined;
  /** Decided once, when the usual time is over. */
  #mayStillArrive: boolean | undefined;

  constructor(services: KafkaServices, settled: Set<string>) {
    const { context, flows, readers } = services;
    const { processes, transactions } = context.observer;
    this.#services = services;
    this.#settled = settled;
    this.#beganUs = this.#startUs = context.now();
    this.#busyUs = context.now();
    this.#targets = services.snapshot();
    this.#open = transactions.open.filter(({ begin }) => processes.of(begin) !== undefined);
    const ends = readers.map(({ partitions }) =>
      partitions.map((p) => this.#targets(p).readableEnd),
    );
    const inputs = flows.map((flow) => context.isolated(flow, () => flow.requireInputs()));
    this.goal = JSON.stringify([ends, inputs, transactions.all.length]);
  }

  /** Reports what is overdue. Returns true while something still has time to catch up. */
  isWaiting(shortWait: boolean): boolean {
    const { context, flows, readers } = this.#services;
    const waiting = [
      ...readers.map((reader) =>
        context.isolated(serviceChecks.progress, () => this.#waitsForReader(reader)),
      ),
      ...this.#open.map((transaction) => this.#waitsForTransaction(transaction)),
    ];
    const isUnsettled = context.observer.processes.all.some(
      (one) =>
        (one.end === null
          ? one.isJoining
          : one.hasFailed && context.now() - one.end.atUs < provenAfterUs) &&
        this.#hasTime(one.service),
    );
    if (waiting.includes(true) || isUnsettled) {
      this.#busyUs = context.now();
      return true;
    }
    const isSyncing = context.observer.processes.all.some(
      ({ end, groups }) => end === null && [...groups.values()].some((one) => one.isSyncing),
    );
    if (isSyncing) this.#busyUs = context.now();
    const last = [context.history.observed.events.at(-1), context.reports.at(-1)];
    const silentUs = context.now() - Math.max(...last.map((one) => one?.atUs ?? 0));
    // Matching reads every record, so it is rare while nothing happens.
    if (silentUs < committedWithinUs || context.now() - this.#matchedUs >= silentAfterUs) {
      this.#matchedUs = context.now();
      if (!flows.some((flow) => context.isolated(flow, () => flow.isWaiting()))) return false;
    }
    const idleUs = context.now() - Math.max(this.#busyUs, this.#startUs);
    const isInTime =
      !(shortWait && silentUs >= silentAfterUs) &&
      // Once every partition is read, the session of an ended member delays nothing.
      Object.entries(context.machines).some(
        ([service, machine]) => this.#hasTime(service) && idleUs < msToMicros(catchUpMsOf(machine)),
      );
    if (isInTime || (!shortWait && (this.#awaitsLateRecords() || this.#awaitsTimers())))
      return true;
    this.isOverdue = true;
    return false;
  }

  /** Call it when the services have caught up. */
  conclude(): void {
    const { context } = this.#services;
    if (this.#slow === undefined) return;
    noteSlowness(
      context,
      this.#slow,
      'the last records after the load ended',
      context.now() - this.#beganUs,
    );
  }

  #awaitsLateRecords(): boolean {
    const services = this.#services;
    if (
      this.isOverdue ||
      !Object.keys(services.context.machines).some((one) => this.#isPatient(one))
    )
      return false;
    this.#mayStillArrive ??= mayStillArrive(services);
    if (this.#mayStillArrive) this.#slow ??= 'expect';
    return this.#mayStillArrive;
  }

  #isPatient(service: string): boolean {
    return this.#services.context.now() - this.#beganUs < patienceOf(this.#services, service);
  }

  /** A scheduled retry may still write an output. A periodic job runs again only if it failed. */
  #awaitsTimers(): boolean {
    const { context } = this.#services;
    const { processes, machines, now } = context;
    // No timer extends a stated limit. Any service may be the one that owes the output.
    if (Object.values(machines).every(({ catchUpWithinMs }) => catchUpWithinMs)) return false;
    const lastUs = this.#timerWaitsUs.at(-1);
    if (this.isOverdue || this.#timerWaitsUs.push(now()) > mostTimerWaits) return false;
    const isFirst = lastUs === undefined;
    if (
      !isFirst &&
      tableOf(context).every(({ origin, outcome }) => origin.atUs < lastUs || outcome === 'kept')
    )
      return false;
    const running = processes.all.filter(({ end }) => end === null);
    for (const one of running) {
      const unseen = isFirst && one.log !== null && !one.isRealTime ? [unseenTimersUs] : [];
      for (const leftUs of one.timersUs?.() ?? unseen)
        if (leftUs <= timersWithinUs) this.#startUs = Math.max(this.#startUs, now() + leftUs);
        else one.pendingTimerUs = Math.min(one.pendingTimerUs ?? leftUs, leftUs);
    }
    return this.#startUs >= now();
  }

  #mayRecover(service: string): boolean {
    const { disturbances, now } = this.#services.context;
    this.#slow = service;
    return this.#isPatient(service) && disturbances(0, now()).length > 0;
  }

  #hasTime(service: string): boolean {
    return hasTime(this.#services.context, service, this.#startUs);
  }

  #waitsForReader(reader: Reader): boolean {
    const { context, stuck } = this.#services;
    const name = nameOfReader(reader);
    const behind = this.#settled.has(name) ? [] : behindOf(context, reader, this.#targets);
    if (behind.length === 0) return false;
    if (isFinished(context, reader, this.#targets)) {
      const message = `${name} read ${behind[0]!.record.write.topic} to its end once, and then stopped`;
      context.findings.warnings.add(finishedReader, reader.service, message);
    } else if (behind.some(({ log }) => mayBeUnknown(context, reader, log.partition))) {
      this.#startUs = context.now();
      return true;
    } else if (this.#hasTime(reader.service) || this.#mayRecover(reader.service)) {
      return true;
    } else {
      this.isOverdue = true;
      if (reportStuck(context, behind, this.#givenMs(reader.service))) stuck.add(reader.service);
    }
    this.#settled.add(name);
    return false;
  }

  /** The time that a reader has had to catch up. */
  #givenMs(service: string): number {
    const { context, recovery } = this.#services;
    const hadFaults = context.disturbances(0, context.now()).length > 0;
    const longUs = recovery.hasRunOut ? recovery.withinUs : patienceOf(this.#services, service);
    return Math.max(catchUpMsOf(context.machines[service]!), hadFaults ? longUs / 1_000 : 0);
  }

  #waitsForTransaction(transaction: ObservedTransaction): boolean {
    if (transaction.end !== null) return false;
    const { service } = this.#services.context.observer.processes.of(transaction.begin)!;
    if (this.#hasTime(service) || (hasOpenHang(this.#services.context) && this.#isPatient(service)))
      return true;
    this.isOverdue = true;
    this.#services.unended(transaction);
    return false;
  }
}
