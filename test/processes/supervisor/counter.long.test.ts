import { release } from 'node:os';
import { expect, it } from 'vitest';
import { findingsFor } from '../../../src/processes/doctor/findings.ts';
import { hasSupervisor } from '../kit.ts';
import { fault, python } from './steps.ts';

// test/runtimes/arm64/run.sh runs this file on kernels of both kinds.
const readsHostCounter =
  process.arch === 'arm64' && release().localeCompare('6.12', 'en', { numeric: true }) < 0;

it.runIf(hasSupervisor())('warns only if the kernel cannot trap the time counter', async () => {
  const { realTime, warnings = [] } = (await python(() => 'pass', [fault('crash', 0)])).result;
  expect(realTime).toBeFalsy();
  expect(warnings.some(({ rule }) => rule === 'host-counter')).toBe(readsHostCounter);
  const findings = JSON.stringify(await findingsFor(import.meta.dirname));
  expect(findings.includes('use Linux 6.12 or later')).toBe(readsHostCounter);
});
