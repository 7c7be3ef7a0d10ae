/**
 * Verifies that every send has completed when the trial ends. It does not verify that it succeeded.
 */

import type { Micros } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { msToMicros, secondsToMicros } from '../../../base/time.ts';
import type { Send } from '../../history/history.ts';
import type { ClusterSetting } from '../../run/setting.ts';
import type { Checker, Finding } from '../contract.ts';
import { sendEvidence } from '../evidence.ts';
import { sendsComplete } from './properties.ts';

const longUs = secondsToMicros(1);

/**
 * `sends-complete`: a client owes an answer to each send within its delivery timeout. By the end of
 * a trial that time is up for all of them.
 */
export const checkAnswers: Checker = ({ history, endUs }, report) => {
  for (const send of history.sends) {
    const lastsUs = send.outcome === 'ok' ? send.completedUs - send.invokedUs : longUs;
    if (lastsUs >= longUs) atRisk(sendsComplete);
    if (send.outcome === 'pending') report(sendsComplete, findingOf(send, endUs));
  }
};

/** Call it after the final read. What is still pending afterwards, `checkAnswers` reports. */
export async function sendsFinish({
  history,
  plan,
  recovers,
  report,
  world,
}: ClusterSetting): Promise<void> {
  const overdue = history.sends.filter(({ outcome }) => outcome === 'pending');
  const findings = overdue.map((send) => findingOf(send, world.now));
  const withinUs = msToMicros(plan.workload.deliveryTimeoutMs);
  if (
    await recovers(sendsComplete, withinUs, () => overdue.some((one) => one.outcome === 'pending'))
  )
    for (const finding of findings) report(sendsComplete, { ...finding, isLate: true });
}

const findingOf = (send: Send, atUs: Micros): Finding<{ producer: number; value: number }> => ({
  about: { producer: send.producer, value: send.value },
  atUs,
  partition: null,
  evidence: [sendEvidence(send)],
});
