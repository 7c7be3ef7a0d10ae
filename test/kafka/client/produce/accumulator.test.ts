import { expect, it } from 'vitest';
import { Accumulator } from '../../../../src/kafka/client/produce/accumulator.ts';
import { resolveProducerSettings } from '../../../../src/kafka/client/produce/producer-types.ts';
import { clientRules } from '../../../../src/kafka/client/rules.ts';

it('a record that would take a batch beyond batch.size begins the next', () => {
  const settings = resolveProducerSettings({ batchBytes: 1000 });
  const accumulator = new Accumulator(settings, clientRules, null);
  const record = { timestamp: 0, key: null, value: null, headers: [] };
  const append = (sizeBytes: number) => accumulator.append('t', 0, record, sizeBytes, 0, () => {});
  const first = append(400);
  expect(append(999 - first.sizeBytes)).toBe(first);
  expect(accumulator.opensBatch('t', 0, 2)).toBe(true);
  expect(append(2)).not.toBe(first);
});

it('batches expire oldest first, at their deadlines, however many were finished before', () => {
  const settings = resolveProducerSettings({ batchBytes: 0, deliveryTimeoutMs: 40_000 });
  const accumulator = new Accumulator(settings, clientRules, null);
  const record = { timestamp: 0, key: null, value: null, headers: [] };
  const times = Array.from({ length: 600 }, (_, at) => at);
  const batches = times.map((nowUs) => accumulator.append('t', 0, record, 1, nowUs, () => {}));
  for (const [at, batch] of batches.entries()) {
    expect(accumulator.expired(39_999_999 + at)).toBeNull();
    expect(accumulator.expired(40_000_000 + at)).toBe(batch);
    accumulator.finish(batch);
  }
  expect([accumulator.oldest, accumulator.bufferedBytes]).toEqual([null, 0]);
});
