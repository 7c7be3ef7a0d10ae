/** Builds the Kafka-specific part of a trial's result, such as record counts and warnings. */

import { microsToMs } from '../../base/time.ts';
import type { Summary } from '../../harness/system.ts';
import type { TrialHistory } from '../../kafka-services/history.ts';
import { endsOfExpected } from '../../kafka-services/results/declare.ts';
import { whyGroupIsIdle } from '../../kafka-suite/checks/groups/members/idle.ts';
import { acknowledgedByName } from '../../kafka-suite/history/history.ts';
import { probeKey } from '../../kafka-suite/workload/values.ts';
import { ownMachinesOf } from '../../services/context/machines.ts';
import { leftOutBy } from '../../services/faults/parts.ts';
import { Warnings } from '../../services/findings/warnings.ts';
import type { Experiment } from '../run/experiment.ts';
import type { Traffic, TrialResult } from '../run/result.ts';
import { hasCluster } from '../scenario/no-cluster.ts';
import { partitionLoadOf } from './partition-load.ts';

export function summarize(experiment: Experiment): Summary {
  const { history, services, observer } = experiment;
  const { standIns = [] } = services?.context.findings ?? {};
  const { effects } = experiment.faultContext.faultPoints;
  const own = trafficOf(experiment, (name) => !observer.isWorkload(name));
  return {
    operations: {
      produced: history.sends.length + own.produced,
      acknowledged: history.acknowledged + own.acknowledged,
      consumed: history.consumed + own.delivered,
    },
    whyUnchecked:
      services?.context.findings.inconclusive[0] ??
      whyIdle(experiment) ??
      whyGroupIsIdle(experiment) ??
      experiment.faultContext.faultPoints.whyUnchecked ??
      unmetRequirement(experiment),
    extra: {
      ...(hasCluster(experiment.scenario)
        ? { partitionLoad: partitionLoadOf(experiment) }
        : { cluster: false }),
      ...processesOf(experiment),
      ...warningsOf(experiment),
      ...(effects.armed.length + effects.each.length > 0 && {
        effects: effects
          .coverageWithout(leftOutBy(experiment.scenario.faults.service))
          .map((one) =>
            endedBeforeFaults(experiment, one.service)
              ? { ...one, applicable: [], isSampled: false }
              : one,
          ),
      }),
      ...(services?.recovery.tally.count && { recoveries: services.recovery.tally }),
      ...(standIns.length === 0 ? {} : { standIns }),
    },
  };
}

/** Whether the service ran to completion before the faults began, as a migration does. */
function endedBeforeFaults({ services, times }: Experiment, service: string): boolean {
  const own = services!.context.processes.all.filter((one) => one.service === service);
  return own.every(
    ({ machine, end }) => services!.completed.has(machine) && end && end.atUs <= times.chaosUs,
  );
}

function warningsOf({
  rejections,
  services,
  view,
  commands,
}: Experiment): Pick<TrialResult, 'warnings'> {
  const ofSettings = new Warnings();
  for (const message of view.ignoredSettings) {
    ofSettings.add('setting-without-effect', 'cluster', message, 1, message);
  }
  for (const [name, calls] of commands?.refusedCalls ?? [])
    for (const call of calls) {
      const message = `${name} made the system call ${call}, which a trial refuses because it could reach the host`;
      ofSettings.add('refused-call', name, message, 1, call);
    }
  const warnings = [...rejections.all, ...(services?.warnings() ?? []), ...ofSettings.all];
  return services === null && warnings.length === 0 ? {} : { warnings };
}

export const whyNothingWasDone = (history: TrialHistory): string | null =>
  gotAnythingDone(history) ? null : whyNothingWasAcknowledged(history);

/**
 * Returns why the services did no work, or null. It does not cover a `flow()` without records, or
 * rejected input, which are reported elsewhere.
 */
function whyIdle({ scenario, history, services }: Experiment): string | null {
  const stores = [...(services?.context.effects.writes.stores.values() ?? [])];
  if (stores.some(({ writes }) => writes[0]?.type === 'document')) return null;
  const ends = scenario.expect.flatMap(endsOfExpected);
  if (ends.some(({ kind }) => ['dependency', 'file', 'collection'].includes(kind))) return null;
  if (services?.handled.length) return null;
  if (hasCluster(scenario)) return whyNothingWasDone(history);
  return ends.length + history.observed.of('request').length > 0 || gotAnythingDone(history)
    ? null
    : 'no service accepted a request or had an effect: add a load or a flow';
}

function unmetRequirement({ scenario, model: { logs } }: Experiment): string | null {
  const { requires = [] } = scenario;
  if (requires.includes('snapshot-fetched') && logs.metadata.fetchedSnapshots === 0)
    return 'no node fetched a snapshot';
  const lacksChange = requires.includes('voters-changed') && logs.voters.committed.length === 0;
  return lacksChange ? 'no voter change was committed' : null;
}

/** Whether the built-in workload or one of the scenario's services completed any work. */
function gotAnythingDone(history: TrialHistory): boolean {
  const { acknowledged, othersWrite, operations, observed, processes, records } = history;
  if (acknowledged > 0) return true;
  if (!othersWrite) return false;
  const wasWritten = observed.of('produce').some(({ offset }) => offset >= 0);
  if (observed.of('sql').some(({ step }) => step === 'commit')) return true;
  const facts = records.length + processes.reports.length + observed.of('http').length;
  return wasWritten || facts > 0 || operations.all.some(({ outcome }) => outcome === 'ok');
}

/** Returns a message that names the most frequent send error, or the earliest on a tie. */
function whyNothingWasAcknowledged(history: TrialHistory): string {
  const sends = history.sends.filter(({ key }) => key !== probeKey);
  if (sends.length === 0) return 'nothing was acknowledged: nothing was sent';
  const counts = new Map<string, number>();
  for (const { cause } of sends) {
    const name = cause ?? 'no answer';
    counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  if (counts.has(acknowledgedByName))
    return (
      'no acknowledged write could be checked: the responses have no topic id, and several ' +
      'topics had that name'
    );
  let [dominant, most] = ['', 0];
  for (const [name, count] of counts) if (count > most) [dominant, most] = [name, count];
  return `nothing was acknowledged: ${most} of ${sends.length} sends ended in ${dominant}`;
}

function trafficOf({ history, services }: Experiment, isOf: (machine: string) => boolean): Traffic {
  const traffic = { produced: 0, acknowledged: 0, delivered: 0, commits: 0 };
  for (const event of services === null ? [] : history.observed.events) {
    if (!isOf(event.machine)) continue;
    if (event.is === 'delivery') traffic.delivered += event.count;
    if (event.is === 'commit' && event.outcome === 'acknowledged') traffic.commits++;
    if (event.is !== 'produce') continue;
    traffic.produced += event.count;
    if (event.outcome === 'acknowledged') traffic.acknowledged += event.count;
  }
  return traffic;
}

function processesOf(experiment: Experiment): Pick<TrialResult, 'processes'> {
  const { scenario, world, history } = experiment;
  // If the topics were not created, no service has started.
  if (!history.othersWrite) return {};
  const names = [...ownMachinesOf(scenario).values()].flat();
  const { ends, output } = history.processes;
  const processes = names.map((machine) => ({
    machine,
    started: world.machines.find(({ name }) => name === machine)?.incarnation ?? 0,
    ends: ends
      .filter((end) => end.machine === machine)
      .map(({ atUs, code, reason }) => ({ at: microsToMs(atUs), code, reason })),
    output: output.get(machine) ?? [],
    ...(hasCluster(scenario) && { traffic: trafficOf(experiment, (name) => name === machine) }),
  }));
  return { processes };
}
