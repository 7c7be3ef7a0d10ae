import type { Plan } from '../../config/plan.ts';
import { storedName } from '../../faults/aliases.ts';
import type { Fault } from '../../faults/registry.ts';

/**
 * The kinds and roles of a shrunk plan's faults: `crash leader of <partition>`. What is named by
 * number, a machine or a partition, differs from seed to seed.
 */
export function storyOf({ faults, activities = [], points = [], limp = [] }: Plan): string {
  const parts = [
    ...faults.map(faultInStory),
    ...activities.map(({ kind }) => kind),
    ...points.map(({ name }) => `${name} held`),
    ...(limp.length > 0 ? ['machines down'] : []),
  ];
  return parts.length === 0 ? 'no fault' : [...new Set(parts)].sort().join(' + ');
}

function faultInStory({ kind, target }: Fault): string {
  const role = storedName(target)
    .replace(/ of \S+$/, '')
    .replace(/^rack .*/, 'a rack')
    .replace(/^[a-z]+\d+$/, 'a machine');
  return `${storedName(kind)} ${role}`;
}
