/** Converts the plan of any release to today's format. */

import { type Convert, each, fields, inTurn, isObject, renamed, text } from './json.ts';
import { faultNameOf } from './names.ts';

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
  return fields({ faults: each(faultWith('system' in json ? (event) => event : name)) })(json);
}
