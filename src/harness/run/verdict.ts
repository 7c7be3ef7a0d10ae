/**
 * The only place that decides a verdict. It is a pure function of what the checks and the trial
 * found, and of what the scenario expects. Each violation is classified alone. Only then are
 * consequences folded into causes of their own class, so that no exemption covers a consequence.
 */

import { microsToMs } from '../../base/time.ts';
import {
  type BaseViolation,
  type FailedCheck,
  type Strictness,
  staysSuspicion,
} from '../check/check.ts';
import { notProvided, slowHost } from '../check/excuses.ts';
import { causesOf, foldConsequences } from '../check/fold.ts';
import type { Anomalies } from '../check/ledger.ts';
import { dependsOnStrict } from '../check/property.ts';
import { entryOf, isAccepted, whyIncomplete } from './accepted-gaps.ts';
import { type BaseResult, describeFailedCheck, type Gap } from './result.ts';

/** `behind`: too late for a pass to mean anything. `busy`: too late for a timeout to. */
export interface Strain {
  readonly level: 'behind' | 'busy';
  readonly reason: string;
}

export interface Facts {
  readonly violations?: readonly BaseViolation[];
  readonly failedChecks?: readonly FailedCheck[];
  /** Why the trial did not run as planned. */
  readonly unfinished?: string | null;
  /** Why the checks saw too little. */
  readonly unchecked?: string | null;
  /** They count only with `complete`. */
  readonly gaps?: readonly Gap[] | undefined;
  /** Set if the host was too slow for real time. */
  readonly strain?: Strain | null;
  /** By service, what it needed and the trial did not provide. */
  readonly lacks?: ReadonlyMap<string, string>;
  /** For a violation that needs no fault, the guessed values on its way. */
  readonly guessed?: ReadonlyMap<BaseViolation, string>;
}

export interface Expectations extends Strictness {
  /** The property that must be violated, and those that may be. */
  readonly breaks?: string | undefined;
  readonly mayBreak?: readonly string[];
  readonly complete?: boolean | undefined;
  readonly acceptGaps?: readonly string[] | undefined;
}

export interface Decision
  extends Pick<BaseResult, 'verdict' | 'reason' | 'gaps' | 'incomplete' | 'acceptGaps'> {
  readonly violations: readonly BaseViolation[];
  readonly suspicions: readonly BaseViolation[];
  readonly excused: readonly Anomalies[];
  /** It may pass if it is not strict. */
  readonly needsStrict: boolean;
}

type Class = 'expected' | 'tolerated' | 'suspicion' | 'slow' | 'lacking' | 'failing';

export function verdictOf(facts: Facts, expectations: Expectations = {}): Decision {
  const { violations: all = [], failedChecks = [], strain } = facts;
  const { breaks, mayBreak = [], isStrict, complete, acceptGaps = [] } = expectations;
  const lackOf = (one: BaseViolation): string | undefined =>
    one.services.flatMap((service) => facts.lacks?.get(service) ?? [])[0] ??
    facts.guessed?.get(one);
  const isExpected = (one: BaseViolation): boolean =>
    one.property === breaks || causesOf(one, all).some(isExpected);
  const isOptional = (one: BaseViolation): boolean =>
    staysSuspicion(one, expectations) && !isExpected(one);
  const classOf = (one: BaseViolation): Class => {
    const isTolerated = mayBreak.includes(one.property);
    if (lackOf(one) !== undefined && !isTolerated && !isExpected(one) && !isOptional(one))
      return 'lacking';
    if (strain && !isTolerated && one.definition.dependsOn === 'time' && !one.isFinal)
      return 'slow';
    if (isExpected(one)) return 'expected';
    if (isTolerated) return 'tolerated';
    return isOptional(one) ? 'suspicion' : 'failing';
  };
  const of = (...classes: Class[]): BaseViolation[] =>
    all.filter((one) => classes.includes(classOf(one)));
  const namesOf = (some: readonly BaseViolation[]): string =>
    [...new Set(some.map(({ property }) => property))].join(', ');

  const [slow, lacking] = [of('slow').filter((one) => !isOptional(one)), of('lacking')];
  const doubts: string[] = [];
  if (lacking[0] !== undefined)
    doubts.push(
      `${lackOf(lacking[0])}. Until then, a violation of ${namesOf(lacking)} does not count`,
    );
  if (slow.length > 0 || strain?.level === 'behind') {
    const names = slow.length === 0 ? '' : ` That may explain the violation of ${namesOf(slow)}.`;
    const remedy = 'Use fewer --workers, or a lower load';
    doubts.push(`the host was too slow for real time: ${strain!.reason}.${names} ${remedy}`);
  }
  const doubt = doubts.join('; ') || null;
  const violations = foldConsequences(of('expected', 'tolerated', 'failing'), (one) =>
    of(classOf(one)),
  );
  const excused = [...counted(of('slow'), slowHost.name), ...counted(lacking, notProvided.name)];
  const gaps = (facts.gaps ?? []).map((one) => ({
    ...one,
    accepted: isAccepted(one, acceptGaps),
  }));
  const decided = (verdict: Decision['verdict'], reason: string | null = null): Decision => ({
    verdict,
    reason,
    violations,
    suspicions: foldConsequences(of('suspicion')),
    excused,
    ...(complete && { gaps }),
    needsStrict:
      isStrict === true && of('failing').some(({ definition }) => dependsOnStrict(definition)),
  });

  const [failure] = foldConsequences(of('failing'));
  if (failure !== undefined && breaks === undefined) return decided('fail', doubt);
  if (failure !== undefined)
    return decided('fail', `${namesOf([failure])} was violated, but only ${breaks!} is expected`);
  const { doubted } = expectations;
  const isDoubted = (one: FailedCheck): boolean =>
    doubted !== undefined && one.properties.every((name) => doubted.has(name));
  const needed = failedChecks.filter(
    (one) =>
      (isStrict !== false && !isDoubted(one)) ||
      !one.isDiagnostic ||
      one.properties.includes(breaks!),
  );
  const thrown = needed.map((one) => describeFailedCheck(one)).join('; ') || null;
  if (strain && doubt && facts.unfinished)
    return decided('inconclusive', `${facts.unfinished}. Also, ${doubt}`);
  const reason = doubt ?? facts.unfinished ?? thrown;
  if (reason !== null) return decided('inconclusive', reason);
  const open = complete ? gaps.filter(({ accepted }) => !accepted) : [];
  const passUnlessOpen = (): Decision => {
    if (open.length === 0) return decided('pass');
    const entries = [...new Set([...acceptGaps, ...open.map(entryOf)])];
    const reason = whyIncomplete(open, entries);
    return { ...decided('inconclusive', reason), incomplete: true, acceptGaps: entries };
  };
  // The expected violation is proof enough, however little else happened.
  if (of('expected').length > 0) return passUnlessOpen();
  if (facts.unchecked) return decided('inconclusive', facts.unchecked);
  if (breaks === undefined) return passUnlessOpen();
  return decided('fail', `expected a violation of ${breaks}, but there was none`);
}

const counted = (excused: readonly BaseViolation[], rule: string): Anomalies[] =>
  excused.flatMap(({ property, definition, about, atUs }, at) => {
    const same = excused.filter((one) => one.property === property);
    if (same[0] !== excused[at]) return [];
    const first = { at: microsToMs(atUs), about, message: definition.say(about as never) };
    return { property, kind: 'excused', rule, count: same.length, first };
  });
