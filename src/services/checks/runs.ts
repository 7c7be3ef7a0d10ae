/**
 * Verifies that a service runs: it does not keep exiting without a cause, and it does something.
 * It does not verify what the service does.
 */

import { atRisk } from '../../base/mark.ts';
import { noCase } from '../../harness/check/exit.ts';
import { realProcessHint } from '../commands/advice.ts';
import { isUnconnected, unconnectedHint } from '../commands/start-up.ts';
import type { ServiceContext } from '../context.ts';
import type { Disturbance } from '../faults/disturbance.ts';
import { faultsReaching } from '../faults/reach.ts';
import type { ServiceProcess } from '../machines/processes.ts';
import { instancesOf } from '../machines/schema.ts';
import { Story } from '../story/story.ts';
import { exitDuringFault, sessionNotExpired } from './excuses.ts';
import type { Narrated } from './findings.ts';
import { serviceRuns } from './properties.ts';
import { excusesStartUp, hasStarted } from './start-up.ts';
import { unreachedBy } from './works.ts';

/** Fewer exits can be a race at start-up, such as with another service. They get a warning. */
const exitsThatFail = 3;
/** A probe needs 30 s by default to cause a restart, so few restarts fit into a trial. */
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
  return (
    faultsReaching(context, [machine], fromUs, exitUs).at(-1) ??
    context.disturbances(exitUs, exitUs).find(isAbsent)
  );
}

export class RunsCheck {
  readonly name = 'services/runs';
  readonly properties = [serviceRuns];
  readonly #context: ServiceContext;
  readonly #unexplained: ServiceProcess[] = [];
  readonly #reported = new Set<string>();

  constructor(context: ServiceContext) {
    this.#context = context;
  }

  /** Returns true if this exit fails the trial. */
  exited(exited: ServiceProcess): boolean {
    const { warnings } = this.#context.findings;
    const { service, machine, error, crash, sigtermUs } = exited;
    atRisk(serviceRuns);
    if (sigtermUs !== null && crash !== null)
      warnings.add('error-at-shutdown', service, `${machine} threw after SIGTERM: ${error}`);
    if (!exited.hasFailed) return false;
    const fault = explainingFault(this.#context, exited);
    if (fault !== undefined) {
      const cause = `${fault.kind} of ${fault.machines.join(', ')}`;
      warnings.add(exitDuringFault, service, `${machine} exited after ${cause}: ${error}`);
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
    const message = `${machine} was restarted by its liveness probe: ${error}`;
    context.findings.warnings.add('liveness-restart', service, message);
    atRisk(serviceRuns);
    const exits = context.processes.on(machine).filter((one) => one.probeFailure).length;
    if (exits < probeRestartsThatFail || this.#reported.has(service)) return false;
    if (context.disturbances(0, context.now()).length > 0) return false;
    this.#reported.add(service);
    const story = new Story(context);
    story.add({ machine, atUs: probed.startedUs }, { did: 'start' });
    story.sigterm(probed, context.now());
    const hint = ` (no fault had occurred: check machines.${service}.livenessProbe)`;
    const about = { service, cause: 'liveness-probe', machine, exits, error, hint };
    return context.findings.violation(serviceRuns, about, story);
  }

  /** Whether the service was found to keep exiting, which explains its other failures. */
  hasFailed(service: string): boolean {
    const isRelaxed = this.#context.findings.isRelaxed(serviceRuns, service);
    return this.#reported.has(service) && !isRelaxed;
  }

  /** `isUnloaded`: the scenario has no load, and no flow reads a dependency. */
  conclude(isUnloaded: boolean): void {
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
    for (const { service, machine, error } of this.#unexplained) {
      if (this.#reported.has(service)) continue; // reported
      findings.warnings.add(
        'unexplained-exit',
        service,
        `${machine} exited with no fault: ${error}`,
      );
    }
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

  #report(exits: readonly ServiceProcess[]): boolean {
    const last = exits.at(-1)!;
    const { service, machine, error, crash } = last;
    if (this.#reported.has(service)) return false;
    this.#reported.add(service);
    const tell = (): Narrated => {
      const story = new Story(this.#context);
      story.add({ machine, atUs: last.startedUs }, { did: 'start' });
      const sinceUs = this.#context.messaging.tellUnfinished(story, last) ?? 0;
      const thrown = crash === null ? story.thrown(last, sinceUs, last.end!.atUs) : undefined;
      story.blame(thrown, story.end(last));
      story.output(last, sinceUs);
      return { story };
    };
    const when = exits.some(hasStarted) ? 'crash-loop' : 'start-up';
    const cause = `${when} ${crash?.name ?? `exit code ${last.end!.code}`}`;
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
