/** What came of a trial: the judge has its say, and all is put together. */
import type { Micros, NodeId } from '../../base/ids.ts';
import { atRisk } from '../../base/mark.ts';
import { microsToMs, msToMicros } from '../../base/time.ts';
import type { Violation } from '../../kafka-suite/checks/contract.ts';
import { obstacleToConvergence } from '../../kafka-suite/checks/liveness/convergence.ts';
import { unhandledException } from '../../kafka-suite/checks/liveness/properties.ts';
import type { Plan } from '../../kafka-suite/config/plan.ts';
import type { Scenario } from '../../kafka-suite/config/scenario.ts';
import type { History } from '../../kafka-suite/history/history.ts';
import type { Experiment } from '../../kafka-suite/run/experiment.ts';
import { ownMachinesOf } from '../../kafka-suite/services/own-machines.ts';
import type { DigestRecording } from '../../sim/trace.ts';
import type { FaultReport } from '../faults/executor.ts';
import type { Traffic, TrialResult, ViolationReport } from './result.ts';
import { verdictOf } from './verdict.ts';

export interface TrialOutcome {
  readonly result: TrialResult;
  readonly plan: Plan;
  readonly history: History;
  readonly digests: DigestRecording | null;
  /** Virtual time at which chaos began; −1 if it never did. */
  readonly chaosUs: Micros;
  /** The exception that ended the trial; null if it ran to its end. */
  readonly thrown: Error | null;
}

/** `reason`: why the trial could not be carried out; null when it was. */
export function conclude(experiment: Experiment, reason: string | null): TrialOutcome {
  const { world, plan, history, scenario, seed, digests } = experiment;
  const faults = experiment.faults.reports();
  const violations = judged(experiment, faults);
  experiment.coverage?.faults(faults, experiment.cluster.roster);
  experiment.coverage?.points(world.points.held);
  const expected = scenario.breaks ?? null;
  const { services } = experiment;
  const unchecked = services?.context.findings.inconclusive ?? [];
  const own = trafficOf(experiment, (name) => !experiment.observer.isWorkload(name));
  return {
    plan,
    history,
    digests,
    chaosUs: experiment.chaosUs,
    thrown: world.failure,
    result: {
      scenario: scenario.name,
      seed,
      ...verdictOf({ violations, expected, reason, history, known: scenario.mayBreak, unchecked }),
      digest: world.digest,
      virtualMs: microsToMs(world.now),
      events: world.events,
      operations: {
        produced: history.sends.length + own.produced,
        acknowledged: history.acknowledged + own.acknowledged,
        consumed: history.consumed + own.delivered,
      },
      faults,
      points: Object.fromEntries(world.points.held),
      violations: violations.map((violation) => reportOf(violation, scenario)),
      ...processesOf(experiment),
      ...(services === null ? {} : { warnings: services.warnings() }),
      expected,
    },
  };
}

function judged(experiment: Experiment, faults: readonly FaultReport[]): readonly Violation[] {
  const { world, cluster, nodes, view, arena, judge, history, plan } = experiment;
  if (faults.some(({ tookEffect }) => tookEffect)) atRisk(unhandledException);
  if (world.failure !== null || experiment.isEnough) return judge.soFar();
  const live = nodes.live(world);
  const isSettled = obstacleToConvergence(cluster, view, arena.wholeness) === null;
  judge.restsWith(live, isSettled, world.now);
  const alive = new Set(live.map(({ config }) => config.nodeId));
  const isLive = (node: NodeId): boolean => alive.has(node);
  return judge.conclude(
    history,
    isLive,
    world.now,
    struckUntil(experiment, faults),
    strikes(plan, faults),
  );
}

/** Whether a fault struck a machine at some time between. */
function strikes(plan: Plan, faults: readonly FaultReport[]) {
  return (name: string, fromUs: Micros, toUs: Micros): boolean =>
    faults.some(({ at, id, struck }) => {
      const beganUs = msToMicros(at);
      const endedUs = beganUs + msToMicros(plan.faults[id]!.durationMs);
      const isIt = struck.some(({ machine }) => machine === name);
      return isIt && beganUs <= toUs && endedUs >= fromUs;
    });
}

/** When the last fault ended that had an effect on a node. */
function struckUntil(
  { plan, cluster }: Experiment,
  faults: readonly FaultReport[],
): Map<NodeId, Micros> {
  const until = new Map<NodeId, Micros>();
  for (const { id, at, struck } of faults) {
    const endUs = msToMicros(at + plan.faults[id]!.durationMs);
    for (const { machine, effect } of struck) {
      const node = cluster.nodes.find((one) => one.machine === machine)?.config.nodeId;
      const hadEffect = Object.values(effect).some((n) => n !== 0);
      if (node !== undefined && hadEffect) until.set(node, Math.max(until.get(node) ?? 0, endUs));
    }
  }
  return until;
}

function reportOf(violation: Violation, { judge }: Scenario): ViolationReport {
  const { property, about, atUs, evidence, brokeWith } = violation;
  const report = { property, about, at: microsToMs(atUs), evidence, brokeWith };
  const own = judge.properties.find(({ name }) => name === property);
  if (own === undefined) return report;
  return { ...report, words: { sentence: own.sentence, said: own.say(about as never) } };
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
  // Where the topics were not created, nothing of them ever began.
  if (!history.othersWrite) return {};
  const names = [...ownMachinesOf(scenario).values()].flat();
  const { ends, output } = history.processes;
  const processes = names.map((machine) => ({
    machine,
    started: world.machine(machine).incarnation,
    ends: ends
      .filter((end) => end.machine === machine)
      .map(({ atUs, code, reason }) => ({ at: microsToMs(atUs), code, reason })),
    output: output.get(machine) ?? [],
    traffic: trafficOf(experiment, (name) => name === machine),
  }));
  return { processes };
}
