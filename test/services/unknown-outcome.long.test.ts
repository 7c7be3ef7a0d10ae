/** A write takes effect once, and the service sees an error. */
import { expect, it } from 'vitest';
import { redis } from '../../src/redis.ts';
import { at, runClient } from '../dependencies/lock-step/kit.ts';

const run = (name, more) =>
  runClient(new URL('./unknown-outcome.mjs', import.meta.url), name, redis(), more);

it('in Redis', async () => {
  const { facts } = await run('redis', at('INCR', 'failed-retries'));
  expect(facts).toEqual({ error: expect.stringContaining('BUSY'), n: '1' });
});

it('over HTTP', async () => {
  let calls = 0;
  const stubs = { 'http://bank': () => ({ body: { calls: ++calls } }) };
  const { facts } = await run('http', { stubs, ...at('POST bank/pay', 'error-after') });
  expect(facts).toEqual({ status: 504, next: { calls: 2 } });
});

it('in Kafka', async () => {
  const [fault] = at('Produce orders', 'failed-retries').faults.script;
  const faults = { script: [{ ...fault, durationMs: 35_000 }] };
  const { facts, history } = await run('kafka', {
    faults,
    phases: { warmUpMs: 0, chaosMs: 35_000 },
  });
  expect(facts.error).toContain('KafkaJSNumberOfRetriesExceeded');
  expect(history.observed.of('produce').filter(({ machine }) => machine === 'app')).toMatchObject([
    { offset: 0 },
  ]);
});
