/**
 * Ends a trial in which a process of a service is in a busy loop, and says where. Such a loop costs
 * real CPU for each virtual second, so the trial might never end.
 *
 * Counts of virtual time decide a violation, so it replays. Where only the host's CPU time shows the
 * loop, the trial is inconclusive. A process in real time is not watched: its trial ends by itself.
 */

import type { Micros } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { microsToMs, secondsToMicros } from '../../../base/time.ts';
import { reported } from '../../../harness/check/exit.ts';
import { type LoopKind, noBusyLoop } from '../../../harness/check/properties.ts';
import type { SourceSite } from '../../../node-runtime/probe/probe.ts';
import { siteOfCaller } from '../../../node-runtime/source/stacks.ts';
import type { LoopPlace, LoopWatch } from '../../commands/loops.ts';
import type { ServiceContext } from '../../context/context.ts';
import type { HostSubscriber, Link } from '../../effects/intercept.ts';
import { isKept } from '../../effects/table/row.ts';
import { tableOf } from '../../effects/table/table.ts';
import type { ServiceProcess } from '../../observed/processes.ts';
import { Story, withSource } from '../../story/story.ts';
import { BusyMeter, type ConnectionEvent, splitGap } from './meter.ts';

const mostCpuUs = secondsToMicros(60);
/** A start-up loads and compiles code, so it may be busy this many times as long. */
const startUpFactor = 6;
/** A client's own thread goes on fetching while the service is stuck, so deliveries prove little. */
const mostUncommitted = 1_000;
/** Records may arrive, and an error may be printed, this long before the process becomes busy. */
const leadUs = secondsToMicros(5);
const mostFaults = 3;
const remedy = `If that is intended, add '${noBusyLoop.name}' to the scenario's mayBreak`;

export interface LoopParts {
  readonly context: ServiceContext;
  /** The machine's latest process. */
  current(): ServiceProcess;
  /** Ends a real process. Undefined for a simulated one. */
  locate(): LoopPlace | undefined;
  /** Whether the seed has determined the trial so far. */
  isExact(): boolean;
  endTrial(): void;
}

/** Watches one machine. What its processes have done adds up, because faults restart them often. */
export class LoopCheck implements LoopWatch {
  readonly #parts: LoopParts;
  readonly #running = new BusyMeter((sinceUs) => this.#progressSince(sinceUs));
  readonly #requesting = new BusyMeter((sinceUs) => this.#progressSince(sinceUs));
  /** When each piece of an inbound request arrived. */
  readonly #servedUs: Micros[] = [];
  #isOver = false;

  constructor(parts: LoopParts) {
    this.#parts = parts;
  }

  get cpuLimitUs(): number {
    return this.#isAllowed ? 0 : mostCpuUs * this.#slack;
  }

  onActivity(busyUs: Micros, idleUs: Micros): void {
    if (this.#isOver) return reported;
    const countedUs = busyUs > 0 ? busyUs / this.#slack : 0;
    if (this.#running.add(this.#parts.context.now(), countedUs, idleUs))
      this.#onLoop('running', this.#running);
  }

  onCpuLimit(): void {
    const seconds = this.cpuLimitUs / secondsToMicros(1);
    if (!this.#isOver) this.#giveUp(`used ${seconds} s of CPU without waiting once`);
  }

  /** A simulated process has been ended, because its event loop never ran again. */
  onBlockingLoop(site: SourceSite | null): void {
    if (!this.#isOver) this.#report(undefined, this.#parts.context.now(), site);
  }

  /** Watches the connections of one process. */
  subscriber(): HostSubscriber {
    const { now, messaging } = this.#parts.context;
    let lastUs = Number.NEGATIVE_INFINITY;
    let last: ConnectionEvent = 'response';
    let isDue = false;
    const note = (event: ConnectionEvent): void => {
      const [busyUs, idleUs] = splitGap(now() - lastUs, last, event);
      [lastUs, last] = [now(), event];
      isDue ||= !this.#isOver && this.#requesting.add(now(), busyUs, idleUs);
      // At a request, the code of the loop is on the stack.
      if (isDue && event !== 'response') this.#onLoop('requests', this.#requesting);
    };
    const client = (next: Link, isLatestPoll?: (written: Uint8Array) => boolean): Partial<Link> => {
      // A consumer may let a broker hold each poll for only a few milliseconds, which is no loop.
      let isPolling = false;
      return {
        write(bytes) {
          isPolling = isLatestPoll?.(bytes) ?? false;
          if (!isPolling) note('write');
          return next.write(bytes);
        },
        onData(bytes) {
          if (!isPolling) note('response');
          next.onData(bytes);
        },
        onClose(reason) {
          note('response');
          next.onClose(reason);
        },
      };
    };
    return {
      connect({ host }) {
        note('connect');
        return (next) =>
          client(next, messaging.isServer(host) ? messaging.followPolls() : undefined);
      },
      accept: (next) => ({
        onData: (bytes) => {
          this.#servedUs.push(now());
          next.onData(bytes);
        },
      }),
    };
  }

  get #isAllowed(): boolean {
    return this.#parts.context.findings.isRelaxed(noBusyLoop, this.#parts.current().service);
  }

  get #slack(): number {
    const { isReady, hasEffect, peers } = this.#parts.current();
    const { messaging } = this.#parts.context;
    const hasStarted = isReady || hasEffect || peers.values().some((it) => messaging.isServer(it));
    return hasStarted ? 1 : startUpFactor;
  }

  #onLoop(loop: LoopKind, meter: BusyMeter): void {
    if (this.#isOver) return reported;
    if (this.#parts.isExact() || this.#isAllowed) this.#report(loop, meter.sinceUs);
    else this.#giveUp(`was busy for ${secondsSince(this.#parts.context, meter.sinceUs)} s`);
  }

  #progressSince(sinceUs: Micros): number {
    const { context } = this.#parts;
    const { machine } = this.#parts.current();
    const outputs = tableOf(context).filter(
      (row) =>
        row.origin.machine === machine &&
        row.origin.atUs >= sinceUs &&
        !row.isSecondary &&
        isKept(row),
    );
    const { delivered, committed } = context.messaging.consumedSince(machine, sinceUs - leadUs);
    const served = this.#servedUs.filter((atUs) => atUs >= sinceUs).length;
    const consumed = Math.max(Math.min(delivered, mostUncommitted), committed);
    return Math.max(consumed + served, outputs.length);
  }

  #giveUp(what: string): void {
    const { context, current, locate, endTrial } = this.#parts;
    this.#isOver = true;
    const { machine } = current();
    const place = locate();
    const site = place?.site ?? this.#ownSite();
    const step = { is: 'service', did: 'loop', machine, atUs: context.now() } as const;
    const shown = site && withSource({ ...step, site }, context.sourceRoot).site!;
    const where = shown ? `, at ${shown.file}:${shown.line}` : place ? `, ${wordsOf(place)}` : '';
    context.findings.inconclusive.unshift(
      `${machine} ${what}${where}, so the trial was ended. Look for a busy loop there. ${remedy}`,
    );
    endTrial();
  }

  #report(loop: LoopKind | undefined, sinceUs: Micros, known?: SourceSite | null): void {
    const { context, current, locate, endTrial } = this.#parts;
    this.#isOver = true;
    const { service, machine } = current();
    const isAllowed = this.#isAllowed;
    const place = isAllowed ? undefined : locate();
    const site = known ?? place?.site ?? this.#ownSite();
    const story = new Story(context);
    const faults = context.disturbances(sinceUs, sinceUs).slice(-mostFaults);
    for (const fault of faults) story.fault(fault);
    if (loop !== undefined) story.add({ machine, atUs: sinceUs }, { did: 'busy' });
    const where = place && { where: wordsOf(place) };
    story.blame(story.add({ machine, atUs: context.now(), site }, { did: 'loop', ...where }));
    story.output(current(), sinceUs - leadUs);
    const seconds = secondsSince(context, sinceUs);
    atRisk(noBusyLoop);
    const about = { service, machine, ...(loop && { loop, seconds }) };
    context.findings.violation<typeof about>(noBusyLoop, about, story);
    if (!isAllowed) endTrial();
  }

  /** In a simulated process, the line that is running. A replay also knows its last call. */
  #ownSite(): SourceSite | null {
    const { log, code } = this.#parts.current();
    return log === null ? (siteOfCaller() ?? code.lastCall?.site ?? null) : null;
  }
}

const secondsSince = ({ now }: ServiceContext, sinceUs: Micros): number =>
  Math.round(microsToMs(now() - sinceUs) / 1000);

function wordsOf({ thread, call, module }: LoopPlace): string {
  const what = call ? ` in the system call ${call}` : module ? ` in ${module}` : '';
  return `on its thread ${thread}${what}`;
}
