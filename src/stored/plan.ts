/** Converts a saved plan, which lists a trial's faults, from any release's format to today's. */

import { type Convert, each, fields, inTurn, isObject, type Json, renamed, text } from './json.ts';
import { faultNameOf, propertyNameOf } from './names.ts';

/** The current format version of saved plans. Plans of formats 1 and 2 have no `version` field. */
export const planVersion = 6;

const name = text(faultNameOf);

/**
 * Returns a converter that updates the old names in one fault of a plan. `eventOf` converts the
 * name of the event that triggers the fault.
 */
const faultWith = (eventOf: Convert): Convert =>
  inTurn(
    (fault) =>
      isObject(fault) && fault.kind === 'lost-answer'
        ? renamed({ answers: 'responses' })(fault)
        : fault,
    fields({
      kind: name,
      target: name,
      needs: text((needs) => (needs === 'whole' ? 'healthy' : needs)),
      when: inTurn(renamed({ seen: 'event' }), fields({ event: eventOf })),
    }),
  );

export function upgradedPlan(json: unknown): unknown {
  if (!isObject(json) || json.version === planVersion) return json;
  // For a user-defined system, keep the names of trigger events: its author chose them.
  if ('system' in json) return fields({ faults: each(faultWith((event) => event)) })(json);
  return fields({ faults: each(faultWith(name)) })(withDisks(json));
}

/**
 * Sets `fileSystem` to `posix` in a plan of release 0.9, whose simulated disks behaved that way.
 * This applies to every plan with a fault, because any custom fault could cut the power.
 */
function withDisks({ disksOf, ...plan }: Json): Json {
  const hasFaults = Array.isArray(plan.faults) && plan.faults.length > 0;
  const isPosix = hasFaults && String(disksOf ?? plan.ordealVersion).startsWith('0.9.');
  return isPosix ? { ...plan, fileSystem: plan.fileSystem ?? 'posix' } : plan;
}

/**
 * Updates the property name in `breaks` of a saved regression test, which is a scenario with a
 * fixed plan, if that plan has an older format.
 */
export const upgradedRegression = (scenario: unknown): unknown =>
  isObject(scenario) && isObject(scenario.plan) && scenario.plan.version !== planVersion
    ? fields({ breaks: text(propertyNameOf) })(scenario)
    : scenario;
