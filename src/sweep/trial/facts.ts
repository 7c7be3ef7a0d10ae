/** What a request can have in its response, in addition to the result. */

import type { BasePlan } from '../../harness/scenario/plan.ts';
import type { BaseCoverage } from '../../harness/search/coverage/coverage.ts';
import type { TrialOutcome } from '../../trial/run/outcome.ts';
import { sentIn } from '../../trial/search/shrink/sent.ts';
import type { Signature } from '../../trial/search/shrink/signature.ts';
import { failureOf, isOfService, signatureOf } from '../../trial/search/shrink/signature.ts';
import { redactFor } from '../credentials.ts';
import { readsOf } from '../read-files.ts';
import { responsesText } from '../results/responses-file.ts';
import { type Start, startOf } from '../shrink/start.ts';
import { type AnyScenario, isKafka } from '../systems.ts';
import type { TimedTrial } from './timed-trial.ts';

export interface FinishedTrial extends TimedTrial {
  readonly file: string;
  readonly scenario: AnyScenario;
  /** Null unless `reached` or `features` was requested. */
  readonly coverage: BaseCoverage | null;
  readonly decidingBugs: ReadonlySet<string>;
  readonly eventLines: readonly string[];
}

const readers = {
  plan: ({ outcome }) => outcome.plan,
  /** When chaos began; −1 if it never did. */
  chaosUs: ({ outcome }) => outcome.chaosUs,
  /** The records that the built-in producers sent. */
  sent: ({ scenario, outcome }) => (isKafka(scenario) ? sentIn(outcome as TrialOutcome) : []),
  /** The coverage, as reports count it and as a hunt compares it. */
  reached: ({ coverage }) => coverage!.reached,
  features: ({ coverage }) => [...coverage!.features],
  /** The fault points that a request with `explores` reached. */
  survey: ({ outcome }) => outcome.survey,
  /** What each `handled` check has seen. */
  handled: ({ outcome }) => (outcome as TrialOutcome).handled ?? [],
  /** Digests of the project's files that the services read. */
  reads: ({ file, scenario }) =>
    isKafka(scenario) && Object.keys(scenario.machines).length > 0
      ? readsOf(file, scenario)
      : undefined,
  /** What a shrink needs to start from this trial. */
  start: (trial) => startOf(trial.scenario, trial),
  /** The machines of real servers in lock-step, and the text of their responses file. */
  realServers: ({ outcome }) => Object.keys(outcome.responses ?? {}),
  responses: ({ scenario, outcome }) => responsesText(outcome.responses, redactFor(scenario)),
  /** Those of `shadowBugs` that would have changed a decision. */
  decidingBugs: ({ decidingBugs }) => [...decidingBugs],
  /** The trace of `traceEvent`, as text. */
  eventLines: ({ eventLines }) => eventLines,
} satisfies Record<string, (trial: FinishedTrial) => unknown>;

export type Fact = keyof typeof readers;
export type Facts = { readonly [Name in Fact]: ReturnType<(typeof readers)[Name]> };

export const factsOf = <F extends Fact>(
  trial: FinishedTrial,
  names: readonly F[],
): Pick<Facts, F> =>
  Object.fromEntries(names.map((name) => [name, readers[name](trial)])) as Pick<Facts, F>;

/** What identifies a failure, and the plan that led to it. */
export interface Failure {
  readonly signature: Signature;
  readonly plan: BasePlan;
  /** For the failure of a service, so that shrinking need not run the trial again. */
  readonly start?: Pick<Start, 'timing' | 'survives' | 'mayCrash'>;
}

export function failureIn(trial: FinishedTrial): Failure | null {
  const { scenario, record, outcome } = trial;
  if (record.verdict !== 'fail') return null;
  const violation = failureOf(record, scenario.mayBreak);
  const signature =
    violation === null
      ? { property: record.expected!, shape: 'did not break' }
      : signatureOf(violation);
  if (!isOfService(record, signature) && !record.apacheKafka)
    return { signature, plan: outcome.plan };
  const { plan, timing, survives, mayCrash } = startOf(scenario, trial);
  return { signature, plan, start: { timing, survives, mayCrash } };
}
