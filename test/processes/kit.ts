import { join } from 'node:path';
import { supervisorFailure } from '../../src/processes/virtual/availability.ts';
import { base, paid } from '../kafka-services/kit.ts';

export const node = (file, ...args) => ['node', join(import.meta.dirname, file), ...args];

export const phases = { warmUpMs: 0, chaosMs: 1_000, calmMs: 0 };

export const listen = `node -e 'http.createServer().listen(process.env.PORT, "127.0.0.1")'`;

/** Runs a shell script. In real time it then listens, which ends the wait for its start. */
export function scriptThenIdle(script, { realTime, realNetwork } = {}) {
  return ['sh', '-c', `${script}; exec ${realTime || realNetwork ? listen : 'sleep 1000'}`];
}

export const billing = (machine = {}, more = {}) => ({
  ...base,
  phases,
  sharedFiles: false,
  machines: { billing: { command: node('billing.mjs'), catchUpWithinMs: 20_000, ...machine } },
  expect: paid(),
  ...more,
});

/** Our CI must not skip these tests. */
export const hasSupervisor = () =>
  supervisorFailure('/') === null || process.env.NEEDS_SUPERVISOR === '1';
