/** What a Kafka scenario asked for, and its finished trial did not check. */

import { faultWithoutEffect, generalGaps } from '../../harness/run/gaps.ts';
import type { Gap } from '../../harness/run/result.ts';
import { currentName } from '../../kafka-suite/faults/aliases.ts';
import { builtInWarnings, realTimeFallback } from '../checks/warnings.ts';
import type { FinishedTrial } from './experiment.ts';

export const gapsOf = (done: FinishedTrial): Gap[] => [
  ...unwantedRealTime(done),
  ...warnedGaps(done),
  ...generalGaps(done.trial),
  ...kindsLeftOut(done),
];

function unwantedRealTime({ measured, experiment }: FinishedTrial): Gap[] {
  const machines = Object.values(experiment.scenario.machines);
  if (!measured.realTime || machines.some((one) => one.realTime || one.realNetwork)) return [];
  const message = `the trial ran in real time, because ${measured.inexact}`;
  const remedy =
    'Remove that cause (ordeal docs real-processes), or set realTime: true on a machine';
  return [{ name: realTimeFallback, message, remedy }];
}

function warnedGaps({ measured, trial }: FinishedTrial): Gap[] {
  // A shrunk plan ends early on purpose.
  const isShortened = trial.scenario.phases.chaosMs < trial.given.phases.chaosMs;
  return (measured.warnings ?? []).flatMap((warning) => {
    const { rule: name, message } = warning;
    const definition = builtInWarnings.get(name);
    if (warning.class !== 'not-checked' || definition?.class !== 'not-checked') return [];
    return name === 'load-not-sent' && isShortened
      ? []
      : { name, message, remedy: definition.remedy };
  });
}

/** The kinds of `faults.random` that the plan has, and that Apache Kafka's nodes cannot get. */
const kindsLeftOut = ({ measured, experiment }: FinishedTrial): Gap[] =>
  (experiment.scenario.faults.random?.kinds ?? [])
    .map((kind) => currentName(kind))
    .filter((kind) => measured.apacheKafka?.notInjected.includes(kind))
    .map((kind) => ({
      name: faultWithoutEffect,
      message: `${kind} cannot be injected into Apache Kafka`,
      remedy: 'Remove it from faults.random, or run without --kafka',
    }));
