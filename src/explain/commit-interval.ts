/**
 * Finds out whether a service commits at a regular interval. That does not prove a timer: a library
 * that commits after each record is as regular, if each record takes the same time.
 */

import { microsToMs } from '../base/time.ts';
import type { ServiceStep } from '../kafka-services/steps.ts';
import type { FinishedTrial } from '../trial/run/experiment.ts';

/** The commits of one request, or of requests to one coordinator, arrive within this time. */
const togetherUs = 50_000;
const leastGaps = 3;

/** The interval of the service's commits, if nearly all gaps between them are multiples of it. */
export function intervalOf(
  { experiment: { history, observer } }: FinishedTrial,
  { machine }: ServiceStep,
): Pick<ServiceStep, 'everyMs'> {
  const { processes } = observer;
  const { service } = processes.on(machine)[0]!;
  const commits = history.observed
    .of('commit')
    .filter((one) => processes.of(one)?.service === service);
  const gaps = [...Map.groupBy(commits, (one) => processes.of(one)).values()]
    .flatMap((own) => own.slice(1).map(({ atUs }, at) => atUs - own[at]!.atUs))
    .filter((gapUs) => gapUs > togetherUs)
    .sort((a, b) => a - b);
  const usualUs = gaps[gaps.length >> 1] ?? 0;
  // A timer that finds no new offset commits nothing.
  const isRegular = (gapUs: number): boolean =>
    Math.abs(gapUs - Math.max(1, Math.round(gapUs / usualUs)) * usualUs) <= 0.05 * usualUs;
  if (gaps.length < leastGaps || gaps.filter(isRegular).length < 0.75 * gaps.length) return {};
  return { everyMs: Math.round(microsToMs(usualUs) / 10) * 10 };
}
