/** Converts the plan of any release to today's format. */

import { type Convert, each, fields, inTurn, isObject, type Json, renamed, text } from './json.ts';
import { faultNameOf, propertyNameOf } from './names.ts';

/** Formats 1 and 2 have no `version`. */
export const planVersion = 6;

const name = text(faultNameOf);

/** `eventOf` converts the name of a trigger's event. */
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
  // The events of a custom system have the names that its author gave them.
  if ('system' in json) return fields({ faults: each(faultWith((event) => event)) })(json);
  return fields({ faults: each(faultWith(name)) })(withDisks(json));
}

/** The disks of 0.9.0 followed POSIX. Any fault counts, because a custom kind can cut the power. */
function withDisks({ disksOf, ...plan }: Json): Json {
  const hasFaults = Array.isArray(plan.faults) && plan.faults.length > 0;
  const isPosix = hasFaults && String(disksOf ?? plan.ordealVersion).startsWith('0.9.');
  return isPosix ? { ...plan, fileSystem: plan.fileSystem ?? 'posix' } : plan;
}

/** A saved regression is a scenario with a plan, and may name the property that it breaks. */
export const upgradedRegression = (scenario: unknown): unknown =>
  isObject(scenario) && isObject(scenario.plan) && scenario.plan.version !== planVersion
    ? fields({ breaks: text(propertyNameOf) })(scenario)
    : scenario;
