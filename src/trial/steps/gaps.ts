/**
 * Lists the gaps of a finished Kafka trial: things that the scenario asked to test, but that the
 * trial did not test.
 */

import { faultWithoutEffect, generalGaps } from '../../harness/run/gaps.ts';
import type { Gap } from '../../harness/run/result.ts';
import { builtInWarnings } from '../../services/findings/warning-rules.ts';
import type { FinishedTrial } from '../run/experiment.ts';

export const gapsOf = (done: FinishedTrial): Gap[] => [
  ...warnedGaps(done),
  ...generalGaps(done.trial),
  ...kindsLeftOut(done),
];

function warnedGaps({ measured, trial }: FinishedTrial): Gap[] {
  // Shrinking a failure shortens the chaos phase on purpose, so unsent load is then not reported.
  const isShortened = trial.scenario.phases.chaosMs < trial.given.phases.chaosMs;
  return (measured.warnings ?? []).flatMap((warning) => {
    const { rule: name, message } = warning;
    const rule = builtInWarnings.get(name);
    if (rule?.class !== 'not-checked' || (name === 'load-not-sent' && isShortened)) return [];
    const { outcome, by, acceptedAs } = rule;
    const subject = by === null ? '' : warning[by];
    return {
      name,
      outcome,
      ...(subject && { subject }),
      ...(acceptedAs && { entry: `${acceptedAs}:${subject}` }),
      message,
      remedy: rule.remedy(subject),
    };
  });
}

/**
 * Returns a gap for each planned fault kind of `faults.random` that cannot be injected into
 * Apache Kafka. A `swarm` scenario has none, because it never plans those kinds there.
 */
const kindsLeftOut = ({ measured, experiment: { scenario } }: FinishedTrial): Gap[] =>
  (scenario.swarm ? [] : (scenario.faults.random?.kinds ?? []))

    .filter((kind) => measured.apacheKafka?.notInjected.includes(kind))
    .map((kind) => ({
      name: faultWithoutEffect,
      outcome: 'fault-not-tested',
      subject: kind,
      message: `${kind} cannot be injected into Apache Kafka`,
      remedy: 'Remove it from faults.random, or run without --kafka',
    }));
