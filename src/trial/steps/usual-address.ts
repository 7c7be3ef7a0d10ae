/**
 * The step that retries with brokers on `localhost:9092` if a service on the host's network never
 * reached a broker, since that address may be hard-coded. Only one trial at a time can listen on
 * the port, so Ordeal listens there only after a run without the port has failed.
 */

import { projectCache } from '../../base/project-cache.ts';
import { decide } from '../../harness/run/execute.ts';
import { endsOfExpected } from '../../kafka-services/results/declare.ts';
import type { ServiceContext } from '../../services/context/context.ts';
import type { ServiceProcess } from '../../services/observed/processes.ts';
import { addressName } from '../../services/observed/router.ts';
import { rerun } from '../once/rerun.ts';
import type { FinishedTrial, TrialStart } from '../run/experiment.ts';
import { routesOf } from '../scenario/addresses.ts';
import { hasCluster } from '../scenario/no-cluster.ts';
import type { Scenario } from '../scenario/scenario.ts';

const usual = 'localhost:9092';
const standIn = {
  name: usual,
  message: `The simulated brokers were served there after an attempt without it. To save that attempt, add addresses: { cluster: ['${usual}'] }.`,
};

/**
 * Caches whether an earlier trial's services needed a broker on `localhost:9092`. The key is the
 * configuration of the services that run as real processes.
 */
const needed = projectCache<boolean>();

const keyOf = ({ machines }: Scenario): string =>
  JSON.stringify(Object.values(machines).filter(({ command }) => command));

const lacksIt = (scenario: Scenario): boolean =>
  hasCluster(scenario) &&
  Object.values(scenario.machines).some(({ realNetwork }) => realNetwork) &&
  !routesOf(scenario).some(({ address }) => addressName(address) === usual);

function served(start: TrialStart): TrialStart {
  const { addresses = {} } = start.scenario;
  const cluster = [...(addresses.cluster ?? []), usual];
  const scenario = { ...start.scenario, addresses: { ...addresses, cluster } };
  return { ...start, scenario, hasUsualAddress: true };
}

/**
 * Adds `localhost:9092` to the brokers' addresses if an earlier trial in this worker showed that
 * the services need it. That saves a failed first run.
 */
export const withKnownAddress = (start: TrialStart): TrialStart =>
  lacksIt(start.scenario) && needed.get(keyOf(start.scenario)) ? served(start) : start;

export async function usualAddress(first: FinishedTrial): Promise<FinishedTrial> {
  const { start } = first;
  if (start.hasUsualAddress) return withStandIn(first);
  if (!lacksIt(start.scenario)) return first;
  const key = keyOf(start.scenario);
  const suspect = needed.get(key) === false ? undefined : cutOff(first);
  if (suspect === undefined) return first;
  const second = await rerun(served(start), {});
  if (second instanceof Error) {
    const { facts } = first;
    const reason = `${suspect.service} never reached a broker, and may have ${usual} in its source. But ${second.message.replace('addresses: ', '')}. Its last output: ${suspect.output.at(-1)?.text ?? 'none'}`;
    const lacks = new Map([...(facts.lacks ?? []), [suspect.service, reason]]);
    const unfinished = [facts.unfinished ?? facts.unchecked ?? [], reason].flat().join('. ');
    return { ...first, facts: { ...facts, lacks, unfinished } };
  }
  needed.set(key, clientsOf(second.experiment.services!.context).includes(suspect.service));
  return needed.get(key) ? withStandIn(second) : first;
}

const withStandIn = (done: FinishedTrial): FinishedTrial => ({
  ...done,
  measured: { ...done.measured, standIns: [...(done.measured.standIns ?? []), standIn] },
});

const clientsOf = ({ processes, messaging }: ServiceContext): string[] =>
  processes.all.flatMap(({ peers, service }) =>
    [...peers].some(messaging.isServer) ? service : [],
  );

const usesTopics = ({ expect }: Scenario): boolean =>
  expect.some((one) => endsOfExpected(one).some(({ kind }) => kind === 'topic'));

/**
 * Finds a process that uses the host's network and never connected to a broker. It looks only if
 * the trial was inconclusive, or failed with a service that exited or input that nobody read.
 */
function cutOff(first: FinishedTrial): ServiceProcess | undefined {
  const { experiment } = first;
  if (experiment.services === null) return undefined;
  const { result } = decide(first);
  const { context } = experiment.services;
  const { processes, machines } = context;
  const hasExited = result.violations.some(({ property }) => property === 'service-runs');
  const clients = clientsOf(context);
  const isUnread =
    (clients.length === 0 && usesTopics(experiment.scenario)) ||
    result.violations.some(({ about }) => about.cause === 'unread');
  if (result.verdict === 'pass' || (result.verdict === 'fail' && !hasExited && !isUnread))
    return undefined;
  return processes.all.find(
    ({ service, hasFailed }) =>
      experiment.commands!.shared.has(service) &&
      (hasFailed || !(hasExited || machines[service]!.setUp)) &&
      !clients.includes(service),
  );
}
