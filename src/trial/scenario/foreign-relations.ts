/** What foreign clients cannot be asked for: each field that would do nothing is refused. */
import { activityKindOf } from '../../kafka-suite/activities/registry.ts';
import { type GroupWorkload, groupSchema, groupsOf } from '../../kafka-suite/config/group.ts';
import { type Workload, workloadSchema } from '../../kafka-suite/config/workload.ts';
import type { Scenario } from './scenario.ts';

/** Of the workload and of its groups. */
const ours: readonly (keyof Workload)[] = [
  'lingerMs',
  'compression',
  'keySkew',
  'nullKeysPerMille',
  'nullValuesPerMille',
  'headers',
  'backdatedMs',
  'each',
  'transactions',
  'sequenceProbeEveryMs',
  'isolation',
  'fetch',
  'versionsBack',
  'shareGroups',
  'wrongRules',
];
const ofOurGroups: readonly (keyof GroupWorkload)[] = [
  'protocol',
  'assignors',
  'remoteAssignor',
  'static',
  'pattern',
  'commits',
  'results',
  'maxPollRecords',
  'closeTimeoutMs',
];

export function clientProblems({ workload, activities, phases }: Scenario): string[] {
  const { client } = workload;
  if (client === undefined)
    return workload.clientOptions === undefined
      ? []
      : ['workload.clientOptions: it requires workload.client'];
  const usual = workloadSchema.parse({});
  const why = `has no effect with workload.client "${client}": remove it`;
  const problems = ours
    .filter((field) => !isSame(workload[field], usual[field]))
    .map((field) => `workload.${field}: ${why}`);
  if (phases.healsIdle) problems.push(`phases.healsIdle: ${why}`);
  for (const [index, group] of groupsOf(workload).entries()) {
    const usualGroup = groupSchema.parse({ name: group.name });
    for (const field of ofOurGroups)
      if (!isSame(group[field], usualGroup[field]))
        problems.push(`workload.groups.${index}.${field}: ${why}`);
  }
  const kinds = [
    ...activities.script.map(({ kind }) => kind),
    ...(activities.random?.kinds ?? []),
  ].filter((kind) => ['producer', 'member'].includes(activityKindOf({ kind }).by));
  return [...problems, ...new Set(kinds.map((kind) => `activities: "${kind}" ${why}`))];
}

const isSame = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);
