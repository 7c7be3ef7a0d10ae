/** The faults of a swarm on Apache Kafka. */
import { pickOne } from '../../../base/pick.ts';
import type { RandomSource, RandomStream } from '../../../host/random.ts';
import { meansMany } from '../../../kafka-suite/faults/targets/registry.ts';
import { isOfSwarm, simulatedPartOf } from '../../apache/limits.ts';
import { type Fault, faultSchema, kindOf } from '../../faults/registry.ts';
import { castOf } from '../../scenario/machines.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { concernsNodes, guaranteesUnder } from '../../scenario/survives.ts';
import { absentEvents } from '../faults/absent-events.ts';
import { eventsOf, fitFault } from '../faults/fit.ts';
import { Generation } from '../faults/patterns.ts';

/** The start of a JVM is the most expensive step of a trial. */
const mostRestarts = 3;

export function generateApacheFaults(given: Scenario, random: RandomSource): Fault[] {
  const own = random.stream('apache-faults');
  const config = {
    ...given.faults.random!,
    kinds: given.faults.random!.kinds.filter((kind) => isOfSwarm(kind)),
    everyMs: pickOne([1_500, 3_000], own),
    durationMs: [300, pickOne([2_000, 6_000], own)] as [number, number],
  };
  const stalls = generateStalls(given, own);
  if (config.kinds.length === 0) return stalls;
  const scenario = { ...given, faults: { ...given.faults, random: config } };
  const cast = castOf(scenario);
  const absent = absentEvents(scenario, cast);
  const guarantees = guaranteesUnder(scenario);
  const generate = (stream: string): Generation =>
    new Generation(scenario, guarantees, random.stream(stream));
  let restarts = 0;
  const isAffordable = (fault: Fault): boolean => {
    const { harm } = kindOf(fault, scenario.faults.kinds);
    if (harm === 'nothing' || !concernsNodes(cast, fault.target)) return true;
    const more = meansMany(fault.target) ? cast.topology.nodes.length : 1;
    if (restarts + more > mostRestarts) return false;
    restarts += more;
    return true;
  };
  const generated = [...generate('faults').all(), ...generate('handovers').handovers()]
    .filter((fault) => simulatedPartOf(fault) === null)
    .filter((fault) => !eventsOf(fault).some((event) => absent.has(event)))
    .map((fault) => fitFault(fault, scenario, cast));
  return [...generated.filter(isAffordable), ...stalls];
}

/** In one seed of two, the threads of all nodes overtake each other for a part of the chaos. */
function generateStalls({ phases: { chaosMs } }: Scenario, random: RandomStream): Fault[] {
  if (random.int(2) === 0) return [];
  const atMs = random.int(Math.floor(chaosMs / 2));
  const [oneIn, stallMs] = pickOne(
    [
      [20, 10],
      [100, 200],
      [1_000, 2_000],
    ],
    random,
  );
  const durationMs = Math.floor((chaosMs - atMs) / pickOne([1, 2], random));
  const stalls = { kind: 'stall-threads', target: 'all nodes', atMs, durationMs, oneIn, stallMs };
  return [faultSchema.parse(stalls)];
}
