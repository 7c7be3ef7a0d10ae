/**
 * The step that decides the trial's verdict, and adds a causal explanation (story) to each
 * violation by a service.
 */

import { type BaseOutcome, decide } from '../../harness/run/execute.ts';
import { surveyOf } from '../../services/explore/survey.ts';
import { ApacheRunning } from '../phases/apache-running.ts';
import type { FinishedTrial } from '../run/experiment.ts';
import type { TrialOutcome } from '../run/outcome.ts';
import { gapsOf } from './gaps.ts';
import { explained, storiesOf } from './stories.ts';

/**
 * Builds the trial's outcome, with its verdict, from the finished run. It starts no further run, so
 * the explanations of violations come from this run's history alone and are still untested.
 */
export function verdict(done: FinishedTrial): TrialOutcome {
  const { trial, experiment, measured } = done;
  const { history, services, findsPoints, observer } = experiment;
  const findings = services?.context.findings;
  const decided = decide(done, gapsOf(done)) as Pick<TrialOutcome, keyof BaseOutcome>;
  const responses = responsesOf(done);
  return {
    ...decided,
    history,
    ...(trial.running instanceof ApacheRunning && { nodeLogs: trial.running.nodes.logs }),
    ...(services?.handled.length && { handled: services.handled.map((one) => one.summary) }),
    ...(findings?.flows.size && { flowFailures: findings.flows }),
    ...(responses && { responses }),
    ...(findsPoints &&
      !measured.regression && { survey: surveyOf(experiment, observer.processes) }),
    result: explained(decided.result, storiesOf(decided.result, findings)),
  };
}

/**
 * Returns the recorded responses of each real database server, by machine, for use in a replay.
 * Undefined if none were recorded, or if the run cannot be replayed exactly.
 */
export function responsesOf({ experiment }: FinishedTrial): TrialOutcome['responses'] {
  const { services, commands } = experiment;
  const all = [...(services?.context.dependencies ?? [])].flatMap(([name, { responses }]) =>
    responses ? [[name, responses] as const] : [],
  );
  return all.length > 0 && !commands?.whyInexact ? Object.fromEntries(all) : undefined;
}
