/**
 * Verifies in the final audit that the admin APIs describe the cluster as it is. It does not verify
 * responses during faults.
 */

import { atRisk } from '../../../base/mark.ts';
import { microsToMs, secondsToMicros } from '../../../base/time.ts';
import { reported } from '../../../harness/check/exit.ts';
import { brokersOf } from '../../run/clients.ts';
import type { ClusterSetting } from '../../run/setting.ts';
import type { Proof } from '../contract.ts';
import { toldEvidence } from '../evidence.ts';
import { groupConverges } from '../groups/properties.ts';
import { reportNotConverged } from '../liveness/recovery.ts';
import { adminApiConsistent } from './properties.ts';
import { operatorsLook, settleWithinUs } from './questions/operator.ts';
import type { Difference, Question } from './questions/question.ts';

/** Beyond what each question may take. */
const spareUs = secondsToMicros(60);

/** On a machine of this name. */
export async function lookAround(
  experiment: ClusterSetting,
  name: string,
  questions: readonly Question[],
): Promise<void> {
  const { cluster, history, membership, model, view, world } = experiment;
  const { copies, groups, logs } = model;
  let done: string | null | undefined;
  atRisk(adminApiConsistent);
  const program = operatorsLook({
    questions,
    brokers: brokersOf(experiment),
    truth: { cluster, copies, groups, history, logs, membership, view, nowUs: () => world.now },
    onWrong: (difference) => reportDifference(experiment, difference),
    onDone: (problem) => {
      done = problem;
    },
  });
  world.addMachine(name).start(program);
  const limitUs = world.now + questions.length * settleWithinUs + spareUs;
  await experiment.runWhile(() => done === undefined, limitUs);
  if (done !== null)
    await reportNotConverged(
      experiment,
      `brokers did not respond to the final audit: ${done ?? 'no response'}`,
      spareUs,
      () => done !== null,
    );
}

function reportDifference({ report, world }: ClusterSetting, difference: Difference): void {
  const { broker, what, told, is, restless: group } = difference;
  const [saying, being] = [told || 'nothing', is || 'not there'];
  const evidence: Proof = [toldEvidence({ atUs: world.now, broker }, { what, told: saying })];
  const found = { atUs: world.now, partition: null, evidence };
  if (group === undefined) {
    report(adminApiConsistent, { ...found, about: { broker, what, told: saying, is: being } });
    return reported;
  }
  const withinMs = microsToMs(settleWithinUs);
  const about = { group, obstacle: `it keeps rebalancing (${told})`, withinMs };
  // The group had been stable before, so it is not stuck for ever.
  report(groupConverges, { ...found, group, about, isLate: true });
}
