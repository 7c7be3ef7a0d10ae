/** Carries out `at-point` and `at-effect` faults on one process of a service. */

import { getOrCreate } from '../../base/collections.ts';
import type { Micros } from '../../base/ids.ts';
import type { Supervisor } from '../../harness/faults/controls/supervisor.ts';
import { DiskError } from '../../host/disk.ts';
import { currentSite } from '../../node-runtime/probe/current-site.ts';
import type { SourceSite } from '../../node-runtime/probe/probe.ts';
import type { Machine } from '../../sim/machine.ts';
import type { WrittenResponse } from '../effects/responses.ts';
import type { ServiceProcess } from '../machines/processes.ts';
import type { ArmedFault } from './armed.ts';
import type { FaultPoints } from './fault-points.ts';
import { lineOf, placeOf } from './locate.ts';
import { type Effect, type EffectAction, effectActions, onlyReads, type Point } from './point.ts';
import type { Exchange } from './tapped-connection.ts';

export interface ProcessParts {
  readonly points: FaultPoints;
  readonly supervisor: Supervisor;
  readonly machine: Machine;
  readonly watched: ServiceProcess;
  /** The real path of its entry file. */
  readonly entry: string;
  readonly sourceRoot: string | null;
  /** All instances of its service. */
  instances(): Machine[];
  isFinalStop(): boolean;
  /** Whether the trial tells effects apart by their source lines. */
  readonly findsPoints: boolean;
  now(): Micros;
}

/** A fault that is due at this visit. */
interface Due {
  readonly armed: ArmedFault;
  readonly action: EffectAction;
  /** Starts its time. `kind` is how stories and excuses know it. */
  begin(kind?: string, machine?: Machine): void;
}

/** For a process without a session. */
const defaultSessionMs = 10_000;

const retryKeyOf = ({ request }: Exchange): string =>
  request.retryKey?.() ?? request.effect!.operation;

export class ProcessPoints {
  readonly #parts: ProcessParts;
  /** The faults that have failed a request of this process. */
  readonly #met = new Set<ArmedFault>();
  readonly #places = new Map<SourceSite, string>();
  /** The keys of the requests whose retries fail. */
  readonly #failing = new Set<string>();
  #failsHeartbeat = false;
  #lastWrite = '';

  constructor(parts: ProcessParts) {
    this.#parts = parts;
    parts.points.effects.started(parts.watched);
  }

  onRequest(exchange: Exchange, server: string): void {
    const { request, port, offset } = exchange;
    if (request.effect === undefined) {
      if (this.#failsHeartbeat) exchange.fail(request.fail!(true));
      this.#failsHeartbeat = false;
      return;
    }
    if (this.#failing.size > 0 && this.#failing.has(retryKeyOf(exchange))) {
      // Clients of Kafka and Redis would repeat a request after any number of resets.
      if (request.effect.effect === 'request') exchange.reset();
      else exchange.fail(request.fail!(true, 1, true));
      return;
    }
    const due = this.#visit(
      request.effect,
      this.#parts.watched.code.siteOfByte(port, offset),
      server,
    );
    if (due !== null) this.#onRequest(due, exchange);
  }

  onHttpResponse({ status, connection, send }: WrittenResponse): void {
    const { machine, watched } = this.#parts;
    const site = watched.code.responseSites.get(connection.peer) ?? null;
    const effect: Effect = { effect: 'http-response', operation: `respond ${status}` };
    const due = this.#visit(effect, site, machine.name);
    if (due?.action === 'lost-response') {
      due.begin();
      connection.reset();
      return;
    }
    if (due?.action === 'crash-before') this.#crash(due);
    send();
    if (due?.action === 'crash-after') {
      // The reset of a crash could overtake the response.
      connection.close();
      this.#crash(due);
    }
    if (due?.action !== 'sigterm') return;
    due.begin('restart');
    machine.stop();
  }

  /** Runs a write or a sync. Throws a DiskError for `fatal-error`. */
  onFile<T>(effect: Effect, path: string, run: () => T): T {
    const due = this.#visit(effect, currentSite(), this.#parts.machine.name);
    const isSync = effect.effect === 'file-sync';
    if (due?.action === 'fatal-error') {
      due.begin();
      throw new DiskError(isSync ? 'EIO' : 'ENOSPC', path, effect.operation);
    }
    if (due?.action === 'crash-before') this.#crash(due, isSync);
    const result = run();
    if (due?.action !== 'crash-after') return result;
    if (result instanceof Promise) return result.then(() => this.#crash(due, isSync)) as T;
    this.#crash(due, isSync);
    return result;
  }

  #onRequest(due: Due, exchange: Exchange): void {
    const { machine, supervisor } = this.#parts;
    const { armed, action, begin } = due;
    if (action === 'crash-before') this.#crash(due);
    else if (action.endsWith('-error') || action === 'cut') {
      if (!this.#met.has(armed)) begin();
      this.#met.add(armed);
      const failure =
        action !== 'cut' &&
        exchange.request.fail?.(action !== 'fatal-error', armed.variant, armed.repeats);
      if (failure) exchange.fail(failure);
      else exchange.reset();
    } else if (action === 'late-request') {
      begin();
      armed.atEnd.push(exchange.holdRequests());
    } else if (action === 'sigterm') {
      begin('restart');
      armed.atEnd.push(exchange.holdRequests());
      machine.stop();
    } else if (action === 'pause') {
      begin();
      armed.atEnd.push(exchange.holdRequests(), () => supervisor.resume(machine));
      supervisor.pause(machine);
    } else {
      const { operation } = armed;
      const isStillDue = (): boolean =>
        !armed.isOver && armed.actedOn === null && armed.operation === operation;
      exchange.beforeResponse(() => isStillDue() && this.#onResponse(due, exchange));
    }
  }

  #onResponse(due: Due, exchange: Exchange): void {
    const { armed, action, begin } = due;
    if (action === 'crash-after') this.#crash(due);
    else begin();
    if (action === 'failed-retries') {
      const key = retryKeyOf(exchange);
      this.#failing.add(key);
      armed.atEnd.push(() => this.#failing.delete(key));
    }
    if (action === 'delay' || action === 'rebalance') armed.atEnd.push(exchange.holdResponses());
    else if (action !== 'error-after' || !exchange.failResponse()) exchange.reset();
    if (action !== 'rebalance') return;
    const { machine, instances } = this.#parts;
    const other = instances().find((one) => one !== machine && one.state === 'running');
    this.#failsHeartbeat = other === undefined;
    if (other !== undefined) begin('restart', other);
    other?.stop();
  }

  #crash({ armed, begin }: Due, losesPower = false): void {
    const { machine, supervisor } = this.#parts;
    if (armed.isOver || armed.actedOn !== null) return;
    begin(losesPower ? 'power-loss' : 'crash');
    supervisor.hold(machine);
    armed.atEnd.push(() => supervisor.release(machine));
    if (losesPower) machine.powerLoss();
    else machine.crash();
  }

  #visit(effect: Effect, site: SourceSite | null, server: string): Due | null {
    const { points, machine, watched, findsPoints, now } = this.#parts;
    // A process that was killed runs to the end of its event, without any effect.
    if (watched.end !== null) return null;
    const isFetch = effect.effect === 'fetch';
    const place = isFetch ? '' : this.#placeOf(effect, site);
    if (findsPoints) points.record(watched, effect, place);
    const atEffect = points.effects.visit(watched, effect, now(), place);
    const armed =
      (findsPoints && !isFetch ? this.#visitPoint(effect, site, server) : undefined) ?? atEffect;
    if (armed === undefined) return null;
    const {
      action,
      forMs = effectActions[action].forMs(watched.sessionMs ?? defaultSessionMs, effect.effect),
    } = armed;
    const begin: Due['begin'] = (kind = action, { name } = machine) =>
      points.act(armed, forMs, {
        kind,
        machines: [name],
        ...(kind === action && { operation: effect.operation }),
        site: name === machine.name ? site : null,
      });
    return { armed, action, begin };
  }

  /** A process without source lines shows its branch only by what it wrote before. */
  #placeOf(effect: Effect, site: SourceSite | null): string {
    const { entry } = this.#parts;
    if (entry !== '')
      return site ? getOrCreate(this.#places, site, () => `at ${placeOf(site, entry)}`) : '';
    const before = this.#lastWrite;
    if (!onlyReads(effect)) this.#lastWrite = `after ${effect.operation}`;
    return before;
  }

  #visitPoint(effect: Effect, site: SourceSite | null, server: string): ArmedFault | undefined {
    const { points, machine, watched, entry, sourceRoot, isFinalStop } = this.#parts;
    const root = `${sourceRoot}/`;
    const path = site?.file.startsWith(root) ? site.file.slice(root.length) : site?.file;
    const source = site && { path: path!, line: site.line };
    const point = { ...effect, ...lineOf(site, entry) } as Point;
    const visit = { service: watched.service, point, source, server };
    return points.visit(visit, machine.name, !isFinalStop());
  }
}
