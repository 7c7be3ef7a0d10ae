/** What a parent asks its workers for, and what the two say to each other. */

import type { Outcome } from '../../harness/search/explain/needs.ts';
import type { Difference } from '../../report/reporter.ts';
import type { Probe } from '../explain/probe.ts';
import type { Attempt, Attempted, Examined, Subject } from '../shrink/attempt.ts';
import type { AuditJob, AuditTrial } from './audit-job.ts';
import type { DebugJob } from './debug-trial.ts';
import type { DescribedScenario } from './described.ts';
import type { Job, JobResult, ReplayJob, SearchJob, SearchResult } from './job.ts';
import type { PlayMove, PlayNews } from './play-session.ts';
import type { Watch } from './timed-trial.ts';
import type { Repetition } from './verify.ts';

export interface Tasks {
  /** Loads a scenario and checks all that can be checked before anything runs. */
  describe(asked: string, watch: Watch): Promise<DescribedScenario>;
  run(job: Job, watch: Watch): Promise<JobResult>;
  replay(job: ReplayJob, watch: Watch): Promise<JobResult>;
  /** One trial of a hunt. */
  search(job: SearchJob, watch: Watch): Promise<SearchResult>;
  /** A trial that is to be shrunk. */
  examine(subject: Subject, watch: Watch): Promise<Examined>;
  attempt(attempt: Attempt, watch: Watch): Promise<Attempted | null>;
  /** A changed plan, or another future, of a failure that is explained. */
  probe(probe: Probe, watch: Watch): Promise<Outcome>;
  /** One trial of an audit. */
  audit(job: AuditJob, watch: Watch): Promise<AuditTrial>;
  /** Goes on with the trial that somebody plays. */
  play(move: PlayMove): Promise<PlayNews>;
  /** Runs the services of a project for `init`, which knows the shape of a draft. */
  discover(draft: object, watch: Watch): Promise<object>;
  /** The second run of `--verify`. */
  repeat(repetition: Repetition, watch: Watch): Promise<Difference | null>;
  /** The run of `replay --debug`. */
  debug(job: DebugJob): Promise<null>;
}

export type TaskName = keyof Tasks;
export type Input<Name extends TaskName> = Parameters<Tasks[Name]>[0];
export type Output<Name extends TaskName> = Awaited<ReturnType<Tasks[Name]>>;

export interface Request {
  readonly task: TaskName;
  readonly input: unknown;
}

export type Answer =
  | { readonly result: unknown }
  /** Wrong input from the user. */
  | { readonly usage: string }
  /** The stack of what the task threw. */
  | { readonly error: string };

/** Said about once a second while a task is under way: virtual time, −1 before a trial begins. */
export interface Beat {
  readonly virtualUs: number;
}
