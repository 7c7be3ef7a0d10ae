import { describe, expect, it } from 'vitest';
import type { ProducerOptions } from '../../../../src/kafka/client/produce/producer-types.ts';
import { resolveProducerSettings } from '../../../../src/kafka/client/produce/producer-types.ts';

describe('the options of a producer', () => {
  it.each<[ProducerOptions, boolean]>([
    [{ maxInFlight: 5, retries: 1 }, true],
    [{ maxInFlight: 1, batchBytes: 0, deliveryTimeoutMs: 30_005 }, true],
    [{ maxInFlight: 6 }, false],
    [{ acks: 1 }, false],
  ])('%o go together (idempotent: %s)', (options, idempotent) => {
    expect(resolveProducerSettings(options).idempotent).toBe(idempotent);
  });

  it('place a record by its key unless they say otherwise', () => {
    expect(resolveProducerSettings({}).partitioner).toBe('default');
  });

  it.each<[ProducerOptions, string]>([
    [{ maxInFlight: 0 }, 'at least 1'],
    [{ batchBytes: -1 }, 'negative'],
    [{ deliveryTimeoutMs: 30_004 }, 'lingerMs + requestTimeoutMs'],
    [{ retries: 0 }, 'needs retries'],
  ])('%o are refused', (options, why) => {
    expect(() => resolveProducerSettings(options)).toThrow(why);
  });
});
