/** The step that decides the verdict, and gives each violation of a service its story. */

import { type BaseOutcome, decide } from '../../harness/run/execute.ts';
import { surveyOf } from '../../services/explore/survey.ts';
import { ApacheRunning } from '../phases/apache-running.ts';
import type { FinishedTrial } from '../run/experiment.ts';
import type { TrialOutcome } from '../run/outcome.ts';
import { gapsOf } from './gaps.ts';
import { explained, storiesOf } from './stories.ts';

/**
 * Starts no further run. The stories come from the run's history, and no control has tested them.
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

/** The recorded responses of each real server, by machine. Undefined if no replay can use them. */
export function responsesOf({ experiment }: FinishedTrial): TrialOutcome['responses'] {
  const { services, commands } = experiment;
  const all = [...(services?.context.dependencies ?? [])].flatMap(([name, { responses }]) =>
    responses ? [[name, responses] as const] : [],
  );
  return all.length > 0 && !commands?.whyInexact ? Object.fromEntries(all) : undefined;
}
