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
