/**
 * Verifies that a consumer's `close` returns within its timeout. It does not verify that the
 * member has left its group.
 */
import { atRisk } from '../../../base/mark.ts';
import { microsToMs } from '../../../base/time.ts';
import type { Checker } from '../contract.ts';
import { memberEvidence } from '../evidence.ts';
import { whyFrozen } from './members/frozen.ts';
import { closeReturns } from './properties.ts';

/** What is due at a time comes in its turn. */
const slackUs = 10_000;

export const checkCloses: Checker = (given, report) => {
  const { endUs, history } = given;
  const { closes, stays } = history.groups;
  for (const { completedUs, invokedUs, outcome, stay: id, withinUs } of closes) {
    const stay = stays[id]!;
    atRisk(closeReturns);
    const isPending = outcome === 'pending';
    const doneUs = isPending ? endUs : completedUs;
    const isLate = doneUs - invokedUs > withinUs + slackUs;
    if (!isLate) continue; // holds
    const { by, group } = stay;
    const tookMs = isPending ? -1 : microsToMs(doneUs - invokedUs);
    report(closeReturns, {
      about: { by, group, withinMs: microsToMs(withinUs), tookMs },
      atUs: doneUs,
      partition: null,
      excusedBy: whyFrozen(given, by, invokedUs, doneUs),
      evidence: [memberEvidence(stay, 'closes', { atUs: invokedUs })],
    });
  }
};
