/** Connects the fault points to the parts of a trial. */
import type { Host } from '../../host/host.ts';
import { realPath } from '../../node-runtime/loader/package-files.ts';
import { entryPath } from '../../node-runtime/loader/resolve.ts';
import type { Plan } from '../config/plan.ts';
import type { Survey } from '../explore/experiments.ts';
import { ProcessPoints, sessionMsOf } from '../explore/process-points.ts';
import { httpProtocol } from '../explore/protocols/http.ts';
import { kafkaProtocol } from '../explore/protocols/kafka.ts';
import { postgresProtocol } from '../explore/protocols/postgres.ts';
import type { Protocol } from '../explore/protocols/protocol.ts';
import { redisProtocol } from '../explore/protocols/redis.ts';
import { tappedHost } from '../explore/tapped-host.ts';
import type { ServiceProcess } from '../services/observe/processes.ts';
import type { Experiment } from './experiment.ts';

export const hasPointFaults = ({ faults }: Plan): boolean =>
  faults.some(({ kind }) => kind === 'at-point');

export function withFaultPoints(host: Host, experiment: Experiment, watched: ServiceProcess): Host {
  if (!experiment.findsPoints) return host;
  const { arena, world, scenario, services, plan, observer } = experiment;
  const { brokers, own } = experiment.cluster.roster;
  const { entry } = scenario.machines[watched.service]!;
  const points = new ProcessPoints({
    points: arena.faultPoints,
    supervisor: arena.supervisor,
    machine: world.machine(watched.machine),
    watched,
    entry: entry === undefined ? '' : realPath(entryPath(entry)),
    sourceRoot: services!.context.sourceRoot,
    instances: () => own.get(watched.service)!.map((name) => world.machine(name)),
    isFinalStop: () => services!.finalStop !== null,
  });
  const protocolOf = (name: string): Protocol => {
    if (brokers.includes(name)) return kafkaProtocol((topic) => observer.recorder.topicOf(topic));
    const kind = scenario.machines[name]?.dependency?.kind;
    if (kind === 'postgres') return postgresProtocol();
    return kind === 'redis' ? redisProtocol() : httpProtocol(name);
  };
  return tappedHost(host, points, protocolOf, !hasPointFaults(plan));
}

/** A plan of only `at-point` faults does not wait for the rest of their durations. */
export function chaosEndOf({ plan, arena }: Experiment): (() => boolean) | undefined {
  if (!hasPointFaults(plan)) return undefined;
  return () => arena.faultPoints.armed.filter(({ isOver }) => isOver).length === plan.faults.length;
}

export function surveyOf({ arena, observer }: Experiment): Survey {
  const members = observer.processes.all.filter(({ groups }) => groups.size > 0);
  const sessionMs = Object.fromEntries(members.map((one) => [one.service, sessionMsOf(one)]));
  return { points: arena.faultPoints.reached, sessionMs };
}
