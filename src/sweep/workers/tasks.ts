/** The tasks of a worker process, and the messages between it and its parent. */

import type { Stage } from '../../harness/run/options.ts';
import type { SourceSite } from '../../node-runtime/probe/probe.ts';
import type { TrialRequest, TrialResponse } from '../trial/request.ts';
import type { Watch } from '../trial/timed-trial.ts';
import type { DescribedScenario } from './described.ts';
import type { PlayMove, PlayNews } from './play-session.ts';

/** Passes an intermediate result to the parent. */
export type Report = (progress: unknown) => void;

export interface Tasks {
  /** Loads and validates a scenario. */
  describe(nameOrPath: string): Promise<DescribedScenario>;
  trial(request: TrialRequest, watch: Watch, report: Report): Promise<TrialResponse>;
  /** Advances the interactive trial of `ordeal play`. */
  play(move: PlayMove): Promise<PlayNews>;
  /** Runs the services of a project for `init`, which knows the shape of a draft. */
  discover(draft: object, watch: Watch, report: Report): Promise<object>;
  /** Sends the one input of `ordeal try`. */
  try(request: object, watch: Watch): Promise<object>;
  /** Forgets the services' code after these files were edited. False if that is not enough. */
  refresh(edited: readonly string[]): Promise<boolean>;
}

export type TaskName = keyof Tasks;
export type Input<Name extends TaskName> = Parameters<Tasks[Name]>[0];
export type Output<Name extends TaskName> = Awaited<ReturnType<Tasks[Name]>>;

export interface Request {
  /** Its response repeats it, so that the late response to a cancelled task is ignored. */
  readonly id: number;
  readonly task: TaskName;
  readonly input: unknown;
}

export type Response =
  | { readonly result: unknown }
  /** The message of a UsageError. */
  | { readonly usage: string }
  /** The stack of any other exception. */
  | { readonly error: string };

/** Sent once a second, and when a trial begins. Virtual time is −1 before a trial begins. */
export interface Heartbeat {
  /** Set in one that a `Report` has caused. */
  readonly progress?: unknown;
  readonly virtualUs: number;
  readonly stage?: Stage | undefined;
  /** Until the next one, the worker may pull and unpack images, which has no time limit. */
  readonly opensImages?: boolean;
  /** Until the next one, the worker sets up PostgreSQL for its cache, which has no limit either. */
  readonly fillsCache?: boolean;
  /** Set while a loop blocks the worker: the line of a service that runs, or null if none does. */
  readonly blockedAt?: SourceSite | null;
}
