/** Converts the results of any release to today's format, before they are validated. */

import {
  type Convert,
  each,
  fields,
  inTurn,
  isObject,
  type Json,
  keys,
  renamed,
  text,
} from './json.ts';
import { faultNameOf, namesIn, propertyNameOf } from './names.ts';

/** The current format version of `result.json`, `results.json` and the JSON reporter's output. */
export const resultVersion = 4;

const [faultName, property] = [text(faultNameOf), text(propertyNameOf)];

/**
 * Converts a fault from a result of format 1 to the structured form. Format 1 gave the fault's
 * effect only as text, and its target as `b1` or `controller (b1)`.
 */
function faultOfFormat1(fault: unknown, id: number): unknown {
  if (!isObject(fault) || 'struck' in fault || typeof fault.effect !== 'string') return fault;
  const [, target = fault.target, machine = target] =
    /^(.*) \((.*)\)$/.exec(`${fault.target}`) ?? [];
  const tookEffect = !fault.effect.startsWith('none: ');
  return {
    id,
    kind: fault.kind,
    at: fault.at,
    target,
    struck: [{ machine, effect: { described: Number(tookEffect) } }],
    withheld: tookEffect ? null : fault.effect.slice('none: '.length),
    tookEffect,
    words: { described: fault.effect },
  };
}

const fault = inTurn(
  renamed({ struck: 'affected', withheld: 'skipped' }),
  fields({ kind: faultName, target: faultName }),
);

const violations = each(
  fields({ property, brokeWith: each(property), evidence: each(fields({ kind: faultName })) }),
);

/**
 * Renames the fault kinds in a run's injection counts. Counts are added up, because one run could
 * have a kind under both its old and its new name.
 */
function injections(byKind: unknown): unknown {
  if (!isObject(byKind)) return byKind;
  const sums: Record<string, Record<string, number>> = {};
  for (const [kind, counts] of Object.entries(byKind)) {
    const sum = sums[faultNameOf(kind)] ?? {};
    for (const [name, count] of Object.entries(renamed({ struck: 'affected' })(counts) as Json))
      sum[name] = (sum[name] ?? 0) + Number(count);
    sums[faultNameOf(kind)] = sum;
  }
  return sums;
}

const counts = { exercised: keys(propertyNameOf), anomalies: each(fields({ property })) };

/** Converts the result of one trial from a format before 4 to the current format. */
export const upgradedRecord: Convert = inTurn(
  renamed({ strikes: 'injections' }),
  fields({
    ...counts,
    injections,
    faults: (all) => (Array.isArray(all) ? all.map(faultOfFormat1).map(fault) : all),
    violations,
    suspicions: violations,
    expected: property,
    notChecked: each(property),
    failedChecks: each(fields({ properties: each(property) })),
    apacheKafka: fields({ notChecked: each(property), notInjected: each(faultName) }),
  }),
);

/**
 * Converts the summary of a shrunk plan: parts such as `crash leader of <partition>`, joined by
 * ` + `. The parts are sorted again after renaming.
 */
export const story: Convert = text((parts) => namesIn(parts).split(' + ').sort().join(' + '));

export const failures: Convert = each(fields({ property, story }));

const coverageRows = each(
  fields({
    name: text((name) =>
      namesIn(name)
        .replace(/: struck$/, ': affected')
        .replace(/: withheld$/, ': skipped'),
    ),
  }),
);

/**
 * Converts the results of a run of many seeds from a format before 4: a `results.json`, or the
 * `end` field of a blob.
 */
export const upgradedSweep: Convert = fields({
  runs: each(upgradedRecord),
  records: each(upgradedRecord),
  failures,
  replayed: failures,
  idle: each(faultName),
  checked: fields(counts),
  coverage: fields({
    sorts: each(fields({ reached: coverageRows, missing: coverageRows, excused: coverageRows })),
  }),
});

/** Converts a line of the journal from which an interrupted run resumes, from a format before 2. */
export const upgradedResponse: Convert = fields({
  record: upgradedRecord,
  counts: fields(counts),
});
