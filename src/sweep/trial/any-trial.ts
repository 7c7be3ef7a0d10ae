/** Runs one trial on this host, for a Kafka scenario or a scenario of any other system. */

import { execute } from '../../harness/run/execute.ts';
import { Trial } from '../../harness/run/trial.ts';
import { withImages } from '../../processes/images/with-images.ts';
import { realServers } from '../../processes/lock-step/servers.ts';
import type { KafkaOptions, TrialStart } from '../../trial/run/experiment.ts';
import { expectedOn } from '../../trial/scenario/apache-versions.ts';
import { hasCluster } from '../../trial/scenario/no-cluster.ts';
import type { Scenario } from '../../trial/scenario/scenario.ts';
import { UsageError } from '../exit.ts';
import { withRealProcesses } from '../processes.ts';
import {
  type AnyOptions,
  type AnyOutcome,
  type AnyScenario,
  hasProcesses,
  isKafka,
} from '../systems.ts';
import { guarded, guardSimulation } from './guard.ts';
import type { Located } from './replay.ts';
import { runSteps, type Wanted } from './steps.ts';

/**
 * Checks that this host can run the scenario, and runs one trial. Unless the trial is in real time,
 * a guard stops its code from using the real clock and other nondeterministic APIs.
 */
export async function runAnyTrial(
  given: AnyScenario,
  seed: string,
  options: AnyOptions,
  wanted: Wanted = {},
): Promise<AnyOutcome & Located> {
  if (options.rules !== undefined && !(isKafka(given) && hasCluster(given)))
    throw new UsageError('--bug: it applies to Kafka only');
  if (options.apache !== undefined && !(isKafka(given) && hasCluster(given)))
    throw new UsageError(`--kafka: ${given.name} has no Kafka cluster: remove the option`);
  if (!isKafka(given))
    return guarded(
      () => execute(new Trial(given.system, given, seed, options)) as Promise<AnyOutcome>,
    );
  const start = startOf(given, seed, options as KafkaOptions);
  const guard = start.options.engine?.guard() ?? guardSimulation();
  const announce: Wanted['announce'] = (outcome) => guard.error ?? wanted.announce?.(outcome);
  return guarded(() => runSteps(start, { ...wanted, announce }), guard);
}

/**
 * Returns the input of a trial: the scenario and options, completed with what depends on this host
 * and on the chosen Apache Kafka release.
 */
function startOf(given: Scenario, seed: string, asked: KafkaOptions): TrialStart {
  const breaks = asked.apache && expectedOn(asked.apache.version, given.breaksOnApache);
  // Record a requested Kafka upgrade in the scenario. It stops brokers in every seed, so the
  // generated faults must allow for it.
  const apache = asked.apache?.upgrade && {
    ...given.apache,
    upgrade: given.apache?.upgrade ?? 'finalize',
  };
  const scenario =
    breaks || apache
      ? ({ ...withImages(given), ...(breaks && { breaks }), ...(apache && { apache }) } as Scenario)
      : withImages(given);
  const options: KafkaOptions = {
    servers: realServers,
    ...asked,
    strict: asked.strict === true || process.env.ORDEAL_STRICT === '1',
    // If the scenario expects a known Kafka bug, the violations of internal invariants that lead up
    // to the bug must not fail or end the trial.
    ...(breaks && { guaranteesOnly: true }),
  };
  return {
    scenario,
    seed,
    options: hasProcesses(given, asked) ? withRealProcesses(options, given) : options,
  };
}
