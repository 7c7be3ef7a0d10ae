/** The excuses that the verdict applies. A trial with one of them cannot pass. */
import type { Excuse } from './excuse.ts';

export const slowHost: Excuse = {
  name: 'slow-host',
  reason: 'The host was too slow for a trial in real time.',
  scope: 'Properties that depend on time, unless more time would not have prevented the violation.',
};

export const notProvided: Excuse = {
  name: 'not-provided',
  reason: 'A service needed a server, a statement or an API that the trial did not provide.',
  scope: 'Violations by that service, and by services that connect to it.',
};
