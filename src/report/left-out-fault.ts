/** The line of a scenario that leaves out the default fault of a failure. */

import type { ServiceStep } from '../kafka-services/steps.ts';
import type { FaultReport, TrialResult } from '../trial/run/result.ts';
import { namedFaults } from '../trial/search/shrink/cause.ts';
import { failureOf } from '../trial/search/shrink/signature.ts';
import { printable } from './printable.ts';

/** No fault follows the one from which a service did not recover. */
const endsFaults = ['service-makes-progress', 'service-recovers'];

const nameOf = ({ kind, struck, target }: FaultReport): string =>
  kind.startsWith('at-') ? Object.keys(struck[0]!.effect)[0]! : `${kind} of ${target}`;

/** The last planned fault, and the faults planned before it that took effect after it. */
function lastOf(all: readonly FaultReport[]): readonly FaultReport[] {
  const last = all.at(-1);
  if (last === undefined || last.kind === 'at-each-effect') return all.slice(-1);
  const lastId = Math.max(...all.map(({ id }) => id));
  return all.slice(all.findLastIndex(({ id }) => id === lastId));
}

/** The last fault in the failure's story, or else the last faults before the failure. */
function suspectsOf(result: TrialResult): readonly FaultReport[] {
  const failure = failureOf(result);
  if (failure?.evidence[0]?.is !== 'service') return [];
  const all = result.faults
    .filter((one) => one.tookEffect && one.mixPart)
    .sort((a, b) => a.at - b.at);
  if (endsFaults.includes(failure.property)) return lastOf(all);
  const steps = failure.evidence as readonly ServiceStep[];
  const named = namedFaults({ ...result, faults: all }, steps);
  if (named.length > 0) return named.slice(-1);
  // Name no fault for a key that is spread over partitions, unless a control shows the need.
  if (failure.about.cause === 'different-partitions' && !result.needsFault) return [];
  return lastOf(all.filter(({ at, beganAt = at }) => beganAt <= failure.at));
}

/** Empty if no default fault can be the cause. */
export function withoutLine(result: TrialResult): string {
  const faults = result.verdict === 'fail' && result.needsFault !== false ? suspectsOf(result) : [];
  if (faults.length === 0) return '';
  const names = [...new Set(faults.map(nameOf))].join(' and ');
  const parts = [...new Set(faults.map(({ mixPart }) => `'${mixPart}'`))].join(', ');
  const line = `faults: { service: { without: [${parts}] } }`;
  return `  ${printable(`to leave out ${names}, set ${line}`)}\n`;
}
