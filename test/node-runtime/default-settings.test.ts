/** Popular packages work with their default settings. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { linesOf } from './stage.ts';

const load = (name: string): string =>
  `require(${JSON.stringify(join(import.meta.dirname, '../../node_modules', name))})`;

it('prom-client collects its default metrics', async () => {
  const lines = await linesOf(`
    const { collectDefaultMetrics, register } = ${load('prom-client')};
    collectDefaultMetrics();
    setTimeout(async () => console.log(await register.metrics()), 1000);
  `);
  expect(lines).toContain('nodejs_eventloop_lag_p99_seconds 0.01');
});

it('dotenv reads .env', async () => {
  const source = `${load('dotenv')}.config(); console.log(process.env.REGION)`;
  expect((await linesOf(source, { files: { '.env': 'REGION=north' } })).at(-1)).toBe('north');
});
