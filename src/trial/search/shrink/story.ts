import type { BaseFault } from '../../../harness/faults/fields.ts';
import type { BasePlan } from '../../../harness/scenario/plan.ts';
import type { EffectFault } from '../../../services/faults/engine/effect-faults.ts';
import type { PointFault } from '../../../services/faults/point.ts';
import type { Plan } from '../../scenario/plan.ts';

/**
 * The kinds and roles of a shrunk plan's faults: `crash leader of <partition>`. What is named by
 * number, a machine or a partition, differs from seed to seed. The machines of `services` keep
 * their names.
 */
export function storyOf(
  { faults, activities = [], points = [], limp = [] }: BasePlan,
  services: readonly string[] = [],
): string {
  const parts = [
    ...faults.map((fault) => faultInStory(fault, services)),
    ...activities.map(({ kind }) => kind),
    ...points.map(({ name }) => `${name} held`),
    ...(limp.length > 0 ? ['machines down'] : []),
  ];
  return parts.length === 0 ? 'no fault' : [...new Set(parts)].sort().join(' + ');
}

function faultInStory(fault: BaseFault, services: readonly string[]): string {
  const { kind, target, action, point } = fault as BaseFault & PointFault;
  if (kind === 'at-point') return `${action} at ${point.operation}`;
  const { actions, operation = 'an effect' } = fault as BaseFault & Partial<EffectFault>;
  if (kind === 'at-effect') return `${actions?.[0]} at ${operation}`;
  if (kind === 'at-each-effect')
    return `${actions?.join(', ')} at ${operation.replace(/^an /, 'each ')}`;
  if (services.includes(target)) return `${kind} ${target}`;
  const role = target
    .replace(/ of \S+$/, '')
    .replace(/^rack .*/, 'a rack')
    .replace(/^[a-z]+\d+$/, 'a machine');
  return `${kind} ${role}`;
}

/** The number of scripted records in a plan; null if its load is not scripted. */
export const scriptedRecordsOf = (
  plan: Partial<Pick<Plan, 'workload'>> & BasePlan,
): number | null => plan.workload?.script?.length ?? null;
