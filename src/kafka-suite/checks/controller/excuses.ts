/** The excuses of this subject's checks. */
import type { Excuse } from '../../../harness/check/excuse.ts';

export const shutdownMayHaveTimedOut: Excuse = {
  name: 'shutdown-may-have-timed-out',
  reason: "The broker's next process started after the timeout of its controlled shutdown.",
  scope: "That exit without the controller's permission.",
};

export const metadataHistoryUnknown: Excuse = {
  name: 'metadata-history-unknown',
  reason: 'The check could not read the metadata log up to the offset of the image.',
  scope: 'That comparison of an image with the log.',
};
