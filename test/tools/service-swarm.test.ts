import { describe, expect, it } from 'vitest';
import { clients, describeService, outputs } from '../../tools/service-swarm/description.ts';
import { scenarioOf } from '../../tools/service-swarm/scenario.ts';

const services = Array.from({ length: 200 }, (_, index) => describeService(index + 1));

describe('the first 200 generated services', () => {
  it('depend only on their seeds, and are plain data', () => {
    for (const service of services)
      expect(JSON.parse(JSON.stringify(describeService(service.seed)))).toEqual(service);
  });

  it.each(
    Object.entries({
      input: ['topic', 'http'],
      output: Object.keys(outputs),
      client: [...Object.keys(clients), null],
      timeouts: ['default', 'short'],
      instances: [1, 2, 3],
      createsTopics: ['none', 'outputs', 'all'],
      startMs: [0, 5_000, 20_000, 40_000],
      onError: ['exit', 'retry', 'throw'],
      handlesSigterm: [false, true],
      hasRegistry: [false, true],
      hasDeadLetter: [false, true],
      brokers: [0, 1, 3],
      partitions: [1, 2, 3],
    }),
  )('have every value of %s', (field, values) => {
    expect(new Set(services.map((service) => service[field]))).toEqual(new Set(values));
  });

  it('have static and dynamic members of both protocols, with both kinds of timeouts', () => {
    const members = services
      .filter(({ input }) => input === 'topic')
      .map(({ protocol, isStatic, timeouts }) => `${protocol} ${isStatic} ${timeouts}`);
    expect(new Set(members).size).toBe(8);
  });

  it('have valid scenarios', () => {
    for (const service of services)
      expect(scenarioOf(service).name).toBe(`service-${service.seed}`);
  });
});
