/** Runs fixtures/steps.mjs as the machine `app`, beside a correct `billing`. */
import { billing, paid, run } from './kit.ts';

export const fixture = (name: string): URL => new URL(`./fixtures/${name}`, import.meta.url);

export const steps = (args: string[], more: object = {}) => ({
  entry: fixture('steps.mjs'),
  args,
  ...more,
});

export const phases = { warmUpMs: 0, chaosMs: 1_000, calmMs: 0 };

export async function runApp(app: object, { machines = {}, ...more } = {}) {
  const given = { phases, expect: paid(), machines: { app, ...machines }, ...more };
  const outcome = await run(billing(), given);
  return { ...outcome, values: outcome.history.processes.reports.map(({ facts }) => facts.value) };
}
