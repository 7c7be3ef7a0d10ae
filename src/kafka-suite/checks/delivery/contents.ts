/**
 * Verifies that a consumer gets the key, value and headers that were sent. It does not verify
 * timestamps.
 */
import { atRisk } from '../../../base/mark.ts';
import type { Checker } from '../contract.ts';
import { readEvidence, sendEvidence } from '../evidence.ts';
import { readAsSent } from './properties.ts';

/** `read-as-sent`: who reads a record gets the key, value and headers that its producer gave it. */
export const checkContents: Checker = ({ history }, report) => {
  if (history.consumed > 0) atRisk(readAsSent);
  for (const { offset, part, poll, value } of history.changed) {
    const { atUs, consumer, partition } = poll;
    report(readAsSent, {
      about: { value, partition, offset, part },
      atUs,
      partition,
      evidence: [
        readEvidence(partition, offset, { atUs, consumer, value }),
        sendEvidence(history.sends[value]!),
      ],
    });
  }
};
