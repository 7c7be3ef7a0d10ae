/**
 * Verifies that a service runs: it does not exit or fail its probe without a cause, and it does
 * something.
 * It does not verify what the service does.
 */

import type { Micros } from '../../base/ids.ts';
import { atRisk } from '../../base/mark.ts';
import { noCase } from '../../harness/check/exit.ts';
import { isUnconnected, realProcessHint, unconnectedHint } from '../commands/advice.ts';
import type { ServiceContext } from '../context/context.ts';
import { instancesOf } from '../context/machines.ts';
import { faultsReaching } from '../faults/reach.ts';
import { exitDuringFault, sessionNotExpired, stillStarting } from '../findings/excuses.ts';
import type { Narrated, Tell } from '../findings/findings.ts';
import type { Disturbance } from '../observed/disturbance.ts';
import type { ServiceProcess } from '../observed/processes.ts';
import { Story } from '../story/story.ts';
import { serviceRuns, serviceStops } from './properties.ts';
import { excusesStartUp, hasStarted, wasStarting } from './start-up.ts';
import { shutdownErrorCause, shutdownStory } from './stops.ts';
import { unreachedBy } from './works.ts';

/** This many exits end the trial at once. Fewer are checked at its end. */
const exitsThatFail = 3;
/** The same for restarts by a probe, which needs 30 s by default to cause one. */
const probeRestartsThatFail = 2;

export function explainingFault(
  context: ServiceContext,
  exited: ServiceProcess,
): Disturbance | undefined {
  const { machine, startedUs, end } = exited;
  const { recoveryUs, noticeUs } = context.messaging.waitsOf(exited);
  const exitUs = end?.atUs ?? context.now();
  const fromUs = Math.max(startedUs - recoveryUs, exitUs - noticeUs);
  // Nothing shows yet who depends on a service that has never run.
  const isAbsent = ({ kind, machines }: Disturbance): boolean =>
    kind === 'late-start' && !machines.includes(machine);
  const reaching = faultsReaching(context, [machine], fromUs, exitUs);
  // The crash of its predecessor is the least likely cause.
  const endedPredecessor = (one: Disturbance): boolean =>
    one.fromUs < startedUs && one.machines.every((name) => name === machine);
  return (
    reaching.findLast((one) => !endedPredecessor(one)) ??
    reaching.at(-1) ??
    context.disturbances(exitUs, exitUs).find(isAbsent)
  );
}

/** The last fault that reached a process, however long before its end. */
function faultInLife(context: ServiceContext, one: ServiceProcess): Disturbance | undefined {
  const fromUs = one.startedUs - context.messaging.waitsOf(one).recoveryUs;
  const toUs = one.end?.atUs ?? context.now();
  return (
    explainingFault(context, one) ?? faultsReaching(context, [one.machine], fromUs, toUs).at(-1)
  );
}

/** A consumer that exits with 0 by itself, as from a handler of uncaught errors, has failed too. */
const hasQuit = ({ machines }: ServiceContext, one: ServiceProcess): boolean =>
  one.end?.code === 0 &&
  one.sigtermUs === null &&
  one.deliveredUs >= 0 &&
  machines[one.service]!.restart === undefined &&
  !machines[one.service]!.setUp;

const nameOf = ({ kind, machines }: Disturbance): string => `${kind} of ${machines.join(', ')}`;
const kindOfExit = ({ crash, end }: ServiceProcess): string =>
  crash?.name ?? `exit code ${end!.code}`;

/** An anomaly that a fault explains, unless a control without faults has it too. */
export interface Excused {
  readonly service: string;
  readonly error?: string;
  /** How long the control must last. */
  readonly lifetimeUs: Micros;
  readonly tell?: Tell;
}

export class RunsCheck {
  readonly name = 'services/runs';
  readonly properties = [serviceRuns];
  readonly excused: (Excused & { readonly property: string })[] = [];
  readonly #context: ServiceContext;
  readonly #unexplained: ServiceProcess[] = [];
  readonly #unexplainedRestarts: ServiceProcess[] = [];
  readonly #reported = new Set<string>();

  constructor(context: ServiceContext) {
    this.#context = context;
  }

  excuse({ name }: { readonly name: string }, anomaly: Excused): void {
    if (!this.#context.findings.isRelaxed({ name }, anomaly.service))
      this.excused.push({ ...anomaly, property: name });
  }

  /** Returns true if this exit fails the trial. */
  exited(exited: ServiceProcess): boolean {
    const { warnings } = this.#context.findings;
    const { service, machine, error, crash, sigtermUs } = exited;
    atRisk(serviceRuns);
    if (sigtermUs !== null && crash !== null) this.#threwAtShutdown(exited);
    if (!exited.hasFailed && !hasQuit(this.#context, exited)) return false;
    const fault = explainingFault(this.#context, exited);
    if (fault !== undefined) {
      this.#excuseExit(exited, fault);
      return false;
    }
    const { error: rejection, holder } = this.#context.messaging.rejectionOf(exited) ?? {};
    if (holder !== undefined) {
      const why = `${rejection}, because the session of an earlier process had not expired`;
      warnings.add(sessionNotExpired, service, `${machine} exited after ${why}: ${error}`);
      return false;
    }
    this.#unexplained.push(exited);
    // A bad record moves from one instance to the next, so exits after a delivery count together.
    const alike = this.#unexplained.filter(
      (one) => one.machine === machine || (one.service === service && one.deliveredUs >= 0),
    );
    return alike.length >= exitsThatFail && this.#report(alike);
  }

  /** Returns true if this restart by a liveness probe fails the trial. */
  failedProbe(probed: ServiceProcess): boolean {
    const context = this.#context;
    const { service, machine, probeFailure: error = '' } = probed;
    atRisk(serviceRuns);
    const fault = faultInLife(context, probed);
    if (fault !== undefined) {
      const message = `${machine} was restarted by its liveness probe after ${nameOf(fault)}: ${error}`;
      context.findings.warnings.add('liveness-restart', service, message);
      const lifetimeUs = context.now() - probed.startedUs;
      const tell = (): Narrated => this.#probeStory(probed);
      this.excuse(serviceRuns, { service, error, lifetimeUs, tell });
      return false;
    }
    this.#unexplainedRestarts.push(probed);
    const own = this.#unexplainedRestarts.filter((one) => one.machine === machine);
    if (own.length < probeRestartsThatFail || this.#reported.has(service)) return false;
    if (context.disturbances(0, context.now()).length > 0) return false;
    this.#reported.add(service);
    return this.#reportRestarts(own);
  }

  /** Whether the service was found to keep exiting, which explains its other failures. */
  hasFailed(service: string): boolean {
    const isRelaxed = this.#context.findings.isRelaxed(serviceRuns, service);
    return this.#reported.has(service) && !isRelaxed;
  }

  /**
   * `isUnloaded`: the scenario has no load, and no flow reads a dependency. `loadUs` is when the
   * services were ready for the load.
   */
  conclude(isUnloaded: boolean, loadUs: Micros): void {
    const { findings, processes } = this.#context;
    for (const [service, names] of instancesOf(this.#context)) {
      const all = names.flatMap((name) => processes.on(name));
      if (!this.#reported.has(service)) this.#noteWrongProbe(service, all);
      // Clients that keep their connections may all use another instance.
      const isSpare = (one: ServiceProcess): boolean =>
        one.ports.size > 0 && !one.hasFailed && all.some(hasStarted);
      const idle = names.find(
        (name) =>
          !processes.on(name).some((one) => hasStarted(one) || isSpare(one)) &&
          !excusesStartUp(this.#context, processes.on(name), all),
      );
      const failed = this.#unexplained.filter((one) => one.machine === idle);
      if (failed.length > 0) this.#report(failed);
      const { mayIdle, setUp } = this.#context.machines[service]!;
      if (mayIdle || setUp || findings.isRelaxed(serviceRuns, service)) continue; // no case
      const remedy = `If that is expected, set machines.${service}.mayIdle`;
      if (idle !== undefined) {
        const why = `${this.#hint(processes.on(idle).at(-1))}${lastWords(all, idle)}`;
        findings.inconclusive.push(`${idle} never did anything${why}. ${remedy}`);
      } else if (this.#hadNoInput(all, isUnloaded)) {
        const topics = all.flatMap(({ subscriptions }) => subscriptions);
        const from = topics.length === 0 ? '' : ` from ${[...new Set(topics)].join(', ')}`;
        const what = all.some(({ isConsumer }) => isConsumer)
          ? `was never delivered a record${from}`
          : 'got no request, and wrote no record: add a load';
        findings.inconclusive.push(`${service} ${what}. ${remedy}`);
      }
    }
    this.#concludeEnds(loadUs);
  }

  /** Checks the exits and restarts that were too few to end the trial. */
  #concludeEnds(loadUs: Micros): void {
    const context = this.#context;
    const failures: ServiceProcess[] = [];
    for (const one of [...this.#unexplained, ...this.#unexplainedRestarts]) {
      const { service, machine, probeFailure } = one;
      if (this.#reported.has(service)) continue; // reported
      const fault = probeFailure ? undefined : faultInLife(context, one);
      const message = `${machine} ended while it started up: ${probeFailure ?? one.error}`;
      if (wasStarting(one, loadUs)) context.findings.warnings.add(stillStarting, service, message);
      else if (fault !== undefined) this.#excuseExit(one, fault);
      else failures.push(one);
    }
    const keyOf = (one: ServiceProcess): string => `${one.service} ${!one.probeFailure}`;
    for (const alike of Map.groupBy(failures, keyOf).values())
      if (alike[0]!.probeFailure) this.#reportRestarts(alike);
      else this.#reportExits(alike, 'at-work');
  }

  #excuseExit(exited: ServiceProcess, fault: Disturbance): void {
    const { service, machine, error } = exited;
    const message = `${machine} exited after ${nameOf(fault)}: ${error}`;
    this.#context.findings.warnings.add(exitDuringFault, service, message);
    const lifetimeUs = exited.end!.atUs - exited.startedUs;
    const tell = (): Narrated => this.#exitStory(exited);
    this.excuse(serviceRuns, { service, error, lifetimeUs, tell });
  }

  #threwAtShutdown(crashed: ServiceProcess): void {
    const context = this.#context;
    const { service, machine, error } = crashed;
    const about = { service, cause: shutdownErrorCause, machine, error };
    const tell = (): Narrated => shutdownStory(context, crashed);
    const fault = faultInLife(context, crashed);
    if (fault === undefined) context.findings.violation(serviceStops, about, tell);
    else {
      const message = `${machine} threw at shutdown, after ${nameOf(fault)}: ${error}`;
      context.findings.warnings.add('error-at-shutdown', service, message);
      // Every control ends with a SIGTERM.
      this.excuse(serviceStops, { service, error, lifetimeUs: 0, tell });
    }
  }

  #probeStory(probed: ServiceProcess): Narrated {
    const story = new Story(this.#context);
    story.add({ machine: probed.machine, atUs: probed.startedUs }, { did: 'start' });
    story.sigterm(probed, probed.sigtermUs!);
    return { story };
  }

  #reportRestarts(restarts: readonly ServiceProcess[]): boolean {
    const last = restarts.at(-1)!;
    const { service, machine, probeFailure: error = '' } = last;
    const hint = ` (no fault had reached it: check machines.${service}.livenessProbe)`;
    const about = {
      service,
      cause: 'liveness-probe',
      machine,
      exits: restarts.length,
      error,
      hint,
    };
    return this.#context.findings.violation(serviceRuns, about, () => this.#probeStory(last));
  }

  /** The restarts by a wrong probe can both hide a defect and cause a violation. */
  #noteWrongProbe(service: string, all: readonly ServiceProcess[]): void {
    const [first, ...more] = all.filter((one) => one.probeFailure);
    if (first === undefined || all.some((one) => one.hasPassedProbe)) return noCase;
    // A fault can hit the only probes of a short trial.
    if (more.length === 0 && explainingFault(this.#context, first)) return noCase;
    const remedy = `Correct machines.${service}.livenessProbe`;
    const reason = `${service} never passed its liveness probe: ${first.probeFailure}. ${remedy}`;
    this.#context.findings.inconclusive.unshift(reason);
    this.#context.findings.lacks.set(service, reason);
  }

  /** Traffic with a database does not count for a service that waits for records or requests. */
  #hadNoInput(all: readonly ServiceProcess[], isUnloaded: boolean): boolean {
    if (all.some(({ deliveredUs, hasEffect }) => deliveredUs >= 0 || hasEffect)) return false;
    return all.some(({ isConsumer, ports }) => isConsumer || (isUnloaded && ports.size > 0));
  }

  /** Reports a service that keeps exiting, once. */
  #report(exits: readonly ServiceProcess[]): boolean {
    const { service } = exits.at(-1)!;
    if (this.#reported.has(service)) return false;
    this.#reported.add(service);
    return this.#reportExits(exits, exits.some(hasStarted) ? 'crash-loop' : 'start-up');
  }

  #exitStory(exited: ServiceProcess): Narrated {
    const story = new Story(this.#context);
    story.add({ machine: exited.machine, atUs: exited.startedUs }, { did: 'start' });
    const sinceUs = this.#context.messaging.tellUnfinished(story, exited) ?? 0;
    const thrown = exited.crash ? undefined : story.thrown(exited, sinceUs, exited.end!.atUs);
    story.blame(thrown, story.end(exited));
    story.output(exited, sinceUs);
    return { story };
  }

  #reportExits(exits: readonly ServiceProcess[], when: string): boolean {
    const last = exits.at(-1)!;
    const { service, machine, error } = last;
    const tell = (): Narrated => this.#exitStory(last);
    const cause = `${when} ${kindOfExit(last)}`;
    const about = { service, cause, machine, exits: exits.length, error, hint: this.#hint(last) };
    const subject = exits.every((one) => one.machine === machine) ? machine : service;
    // A process that has connected to nothing cannot have run into a timeout.
    const isFinal = exits.every(({ peers }) => peers.size === 0);
    const { findings } = this.#context;
    return findings.violation(
      serviceRuns,
      { ...about, machine: subject },
      tell,
      null,
      about.service,
      { isFinal },
    );
  }

  /** The usual mistakes of a first scenario. */
  #hint(last: ServiceProcess | undefined): string {
    if (last === undefined) return '';
    if (hasQuit(this.#context, last))
      return ` (if it is meant to exit, set machines.${last.service}.restart)`;
    if (isUnconnected(last) && /broker|connect/i.test(last.error)) return ` (${unconnectedHint})`;
    const { machines, sourceRoot } = this.#context;
    const refused = realProcessHint(last.error, machines[last.service]!, sourceRoot);
    if (refused !== '') return refused;
    const rejection = this.#context.messaging.rejectionOf(last);
    if (rejection !== undefined) return ` (its group rejected it with ${rejection.error})`;
    const { messaging, findings } = this.#context;
    const hint = messaging.hint(last.service) ?? findings.lacks.get(last.service);
    if (hint !== undefined) return ` (${hint})`;
    const addresses = unreachedBy(this.#context, last.service).slice(0, 3).join(', ');
    if (addresses === '') return '';
    return ` (nothing listens at ${addresses}: say in addresses where that leads)`;
  }
}

function lastWords(all: readonly ServiceProcess[], machine: string): string {
  const line = all.flatMap((one) => (one.machine === machine ? one.output : [])).at(-1);
  return line === undefined ? '' : `. Its last output: ${line.text}`;
}
