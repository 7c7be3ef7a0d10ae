/** One instance of a custom system, as the phases drive it. */

import type { BaseFaultContext } from '../faults/context.ts';
import { faultControls } from '../faults/context.ts';
import type { BaseFault } from '../faults/fields.ts';
import type { Kind } from '../faults/kind.ts';
import { place } from '../faults/placement.ts';
import type { FaultRules } from '../faults/rules.ts';
import type { TrialOptions } from '../run/options.ts';
import { InvalidInputError } from '../scenario/input-error.ts';
import type { Running, TrialContext } from '../system.ts';
import type { AnyDefinition, EventFacts, SystemEvent, SystemInstance } from './definition.ts';
import { targetsOfSystem, topologyOf } from './faults.ts';
import type { CustomPlan, SystemScenario } from './schemas.ts';
import { generalFaultSchema, generalKinds } from './schemas.ts';

export function runCustom(
  trial: TrialContext<SystemScenario, CustomPlan>,
  { coverage }: TrialOptions,
): Running {
  const { scenario, world } = trial;
  const {
    config,
    system: { definition },
  } = scenario;
  const topology = topologyOf(definition, config);
  const events = trial.channel<Record<string, SystemEvent>>();
  const latest = new Map<string, SystemEvent>();
  const instance = definition.create({
    config,
    emit({ machine: by }, kind, facts) {
      // A process that has exited runs to the end of the event, but has no effect.
      if (world.machine(by).state !== 'running') return;
      const event: SystemEvent = { is: 'report', atUs: world.now, by, kind, facts };
      coverage?.add('order', `${latest.get(by)?.kind ?? 'start'} > ${kind}`);
      latest.set(by, event);
      world.tell(by, () => ({
        is: 'log',
        level: 'info',
        message: `${kind} ${JSON.stringify(facts)}`,
      }));
      events.emit(kind, event);
    },
    report: (property, about, evidence) =>
      trial.report(property, { about, atUs: world.now, evidence }),
    healingUs: () => trial.times.healingUs,
  });
  validateInstance(definition, instance);
  const context = { ...faultControls(world), topology, onDiskReplaced() {} };
  const start = async (machines: readonly string[]): Promise<void> => {
    for (const name of machines)
      context.supervisor.run(world.addMachine(name), instance.programOf(name));
  };
  return {
    checks: instance.checks,
    faults: faultRules(definition, instance, context),
    setUp: () => start(topology.nodes),
    startLoad: () => start(topology.clients),
    whyUnhealthy: () => instance.whyUnhealthy(),
    state() {
      const silent = {
        is: 'report',
        atUs: world.now,
        by: definition.name,
        kind: 'no event',
        facts: {},
      };
      const [first = silent, ...others] = latest.values();
      return [first, ...others];
    },
    validateManual: (plan) => void scenario.system.configure(scenario, plan),
    summarize() {
      const operations = instance.operations();
      return {
        operations,
        whyUnchecked: operations.acknowledged > 0 ? null : 'nothing was acknowledged',
      };
    },
  };
}

function faultRules(
  definition: AnyDefinition,
  instance: SystemInstance<EventFacts>,
  context: BaseFaultContext,
): FaultRules {
  const topology = context.topology;
  const { resolveTarget, formOf } = targetsOfSystem(
    definition,
    (role) => instance.whoIs?.(role) ?? [],
  );
  const kindOf = ({ kind }: BaseFault): Kind => generalKinds.get(kind)!;
  return {
    context,
    kindOf,
    budget: {
      unmetNeed(fault, machines) {
        const reason = instance.whyUnsafe?.(fault, machines) ?? null;
        return reason === null ? null : { label: 'unsafe', reason };
      },
    },
    isCustom: () => false,
    complete: (fault) => generalFaultSchema.parse(fault),
    resolve: (target, stage) => resolveTarget(target, { ...stage, topology }),
    place: (fault, machines) => place(kindOf(fault), fault, machines, topology),
    formOf: (target) => formOf(target, topology),
    canTrigger: () => true,
    watch({ event: awaited, of, nth }) {
      let count = 0;
      return ({ kind, by }: SystemEvent) =>
        kind === awaited && (of ?? by) === by && ++count === nth ? { seen: [by] } : null;
    },
  };
}

/** Rejects a handler or role that could never take effect. */
function validateInstance(
  { name, events, roles = [] }: AnyDefinition,
  { checks, whoIs }: SystemInstance<EventFacts>,
): void {
  const problems = checks.flatMap((check, at) =>
    Object.keys(check.on ?? {})
      .filter((kind) => !events.includes(kind))
      .map((kind) => `checks.${at}.on.${kind}: expected one of ${events.join(', ')}`),
  );
  if (roles.length > 0 && whoIs === undefined)
    problems.push('whoIs: implement it, or remove roles');
  if (problems.length > 0) throw new InvalidInputError(`system "${name}": ${problems.join('; ')}`);
}
