/** The targets of a custom system, and the generation and validation of its faults. */

import { pickOne } from '../../base/pick.ts';
import type { RandomStream } from '../../host/random.ts';
import type { BaseFault } from '../faults/fields.ts';
import { client, node, previousTarget, whoWasSeen } from '../faults/targets/single.ts';
import type { BaseCast, BaseStage, BaseTarget } from '../faults/targets/target.ts';
import { plainTarget } from '../faults/targets/target.ts';
import type { Targets } from '../faults/targets/targets.ts';
import { targetsOf } from '../faults/targets/targets.ts';
import type { Topology } from '../faults/topology.ts';
import type { AnyDefinition } from './definition.ts';
import type { SystemScenario } from './schemas.ts';
import { generalFaultSchema, generalKinds } from './schemas.ts';

export function topologyOf(definition: AnyDefinition, config: unknown): Topology {
  const { nodes, clients } = definition.machines(config);
  return { nodes, servers: nodes, clients, own: new Map() };
}

export function targetsOfSystem(
  { roles = [] }: AnyDefinition,
  whoIs: (role: string) => readonly string[] = () => [],
): Targets<BaseStage, BaseCast> {
  const nodesOf = (form: string, resolve: (stage: BaseStage) => readonly string[]): BaseTarget =>
    plainTarget(form, {
      means: form,
      many: true,
      generated: true,
      resolve,
      candidates: ({ nodes }) => nodes,
    });
  return targetsOf([
    ...roles.map((role) => nodesOf(role, () => whoIs(role))),
    nodesOf('all nodes', ({ topology }) => topology.nodes),
    ...[node, client, previousTarget, whoWasSeen],
  ]);
}

/** A third of the faults wait for an event, and half of those hit the machine that emitted it. */
export function generateFaults(scenario: SystemScenario, random: RandomStream): BaseFault[] {
  const {
    faults,
    phases,
    config,
    system: { definition },
  } = scenario;
  if (faults.random === undefined) return [];
  const {
    everyMs,
    kinds,
    durationMs: [shortest, longest],
    targets,
  } = faults.random;
  const { events, roles = [] } = definition;
  const some = kinds.filter(() => random.int(2) === 0);
  const step = (): number => Math.floor(everyMs / 2) + random.int(everyMs);
  const generated: BaseFault[] = [];
  for (let atMs = step(); atMs < phases.chaosMs; atMs += step()) {
    const kind = generalKinds.get(pickOne(some.length > 0 ? some : kinds, random))!;
    const isTriggered = events.length > 0 && random.int(3) === 0;
    const when = isTriggered
      ? { event: pickOne(events, random), nth: 1 + random.int(4) }
      : undefined;
    const isOnSubject = isTriggered && targets === undefined && random.int(2) === 0;
    const choices = targets ?? [...topologyOf(definition, config).nodes, ...roles];
    const target = isOnSubject ? whoWasSeen.form : pickOne(choices, random);
    const durationMs = Math.min(
      shortest + random.int(longest - shortest + 1),
      phases.chaosMs - atMs,
    );
    const fault = { kind: kind.name, ...kind.generate(random), atMs, target, durationMs };
    generated.push(generalFaultSchema.parse({ ...fault, ...(when && { when }) }));
  }
  return generated;
}

/** Each problem names its field, which starts with `path`. */
export function faultProblems(
  scenario: SystemScenario,
  faults: readonly BaseFault[],
  path: string,
): string[] {
  const { definition } = scenario.system;
  const topology = topologyOf(definition, scenario.config);
  const machines = [...topology.nodes, ...topology.clients];
  const { targetProblem } = targetsOfSystem(definition);
  return faults.flatMap(({ target, when, needs }, at) => {
    const problems = {
      target: targetProblem(target, { topology }),
      needs: needs === 'nothing' ? null : "it applies to Kafka only: use the system's whyUnsafe",
      'when.event':
        when === undefined || definition.events.includes(when.event)
          ? null
          : `expected one of ${definition.events.join(', ')}`,
      'when.of':
        when?.of === undefined || machines.includes(when.of)
          ? null
          : `expected one of ${machines.join(', ')}`,
    };
    return Object.entries(problems).flatMap(([field, problem]) =>
      problem === null ? [] : [`${path}.${at}.${field}: ${problem}`],
    );
  });
}
