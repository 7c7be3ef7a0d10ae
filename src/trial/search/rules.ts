/** Searches through the plans of Kafka trials. */

import type { SearchRules } from '../../harness/search/rules.ts';
import type { NamedPass, Pass } from '../../harness/search/shrink/attempts.ts';
import { each } from '../../harness/search/shrink/attempts.ts';
import { coarsePasses, fewer, finePasses, whole } from '../../harness/search/shrink/passes.ts';
import { timesOf } from '../../harness/search/shrink/times.ts';
import type { Plan } from '../scenario/plan.ts';
import { saferSettings } from './safer-settings.ts';
import { fromCause } from './shrink/cause.ts';
import { differencesOf, differencesOfService, valuesOf } from './shrink/defaults.ts';
import { groupsOfPlan, shareGroupsOfPlan, topicsOf } from './shrink/lists.ts';
import { numbersOf, numbersOfService } from './shrink/numbers.ts';
import { plainerFaultsOf } from './shrink/plainer.ts';
import { fewerRecords } from './shrink/records.ts';
import type { Signature } from './shrink/signature.ts';
import { shapeOf, vary } from './vary.ts';

/** All passes preserve the fields that they do not know, so each gets a plan for Kafka. */
const pass = (about: string, reduce: Pass<Plan>): NamedPass => ({
  about,
  pass: reduce as unknown as Pass,
});

export const kafkaSearch: SearchRules = {
  shapeOf,
  vary,
  saferSettings,
  shrinkPasses: [
    ...coarsePasses,
    pass('groups', fewer(groupsOfPlan)),
    pass('groups', fewer(shareGroupsOfPlan)),
    ...finePasses,
    pass('groups', fewer(groupsOfPlan)),
    pass('groups', fewer(shareGroupsOfPlan)),
    pass('records', fewerRecords),
    pass('configuration', fewer(differencesOf)),
    pass('configuration', fewer(topicsOf)),
    pass('numbers', each(numbersOf)),
    { about: 'time', pass: each(timesOf) },
    pass('the remaining plan', each(plainerFaultsOf)),
    pass('values', whole(each(valuesOf(differencesOf)))),
  ],
};

/** For a few slow runs on Apache Kafka. The configuration is small already. */
export const apachePasses: readonly NamedPass[] = [
  ...coarsePasses,
  pass('groups', fewer(groupsOfPlan)),
  pass('groups', fewer(shareGroupsOfPlan)),
  ...finePasses.filter(({ about }) => about !== 'time'),
];

/** Unlike those above, they move no fault to a broker. The first ones already shorten the trial. */
export function servicePasses(
  signature: Signature,
  mayCrash: boolean,
  onlyFaults: boolean,
): NamedPass[] {
  const ofFaults = [
    pass('from the cause', fromCause(signature, mayCrash)),
    ...coarsePasses,
    ...finePasses.filter(({ about }) => about !== 'time'),
  ];
  if (onlyFaults) return ofFaults;
  return [
    ...ofFaults,
    pass('groups', fewer(groupsOfPlan)),
    pass('groups', fewer(shareGroupsOfPlan)),
    pass('records', fewerRecords),
    pass('numbers', each(numbersOfService)),
    pass('configuration', fewer(differencesOfService)),
    pass('values', whole(each(valuesOf(differencesOfService)))),
  ];
}
