/** Runs a failing trial with all checks, for a shrink or for the replay of a known failure. */

import type { BasePlan } from '../../harness/scenario/plan.ts';
import type { RunRecord } from '../../trial/run/result.ts';
import type { TrialRequest, TrialRunner } from '../trial/request.ts';
import type { Start } from './start.ts';

export interface Subject
  extends Pick<
    TrialRequest,
    'scenario' | 'seed' | 'bug' | 'locates' | 'files' | 'complete' | 'candidate' | 'runsInFull'
  > {
  /** Null for the plan of the seed. */
  readonly plan: BasePlan | null;
  /** If false, coverage is not counted, and `atRisk` and `marks` are empty. */
  readonly counts?: boolean;
}

export interface Examined extends Start {
  readonly record: RunRecord;
  /** The properties that it exercised, and the coverage marks that it reached. */
  readonly atRisk: readonly string[];
  readonly marks: readonly string[];
  /** The text of its responses file. */
  readonly responses?: string | undefined;
}

export async function examine(
  runner: TrialRunner,
  { counts = true, ...subject }: Subject,
  options: TrialRequest['options'] = {},
): Promise<Examined> {
  const {
    record,
    start,
    responses,
    reached = [],
  } = await runner.run({
    ...subject,
    options: { ...options, brokerChecks: true },
    facts: counts ? ['start', 'responses', 'reached'] : ['start', 'responses'],
  });
  const namesOf = (wanted: string): string[] =>
    reached.flatMap(([kind, name, times]) => (kind === wanted && times > 0 ? [name] : []));
  return { ...start, record, responses, atRisk: namesOf('risk'), marks: namesOf('mark') };
}
