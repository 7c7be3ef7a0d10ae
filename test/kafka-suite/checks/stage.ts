/** A scripted cluster with a clock, for the tests of timeouts and excuses. */
import { defaultTopicSettings, type TopicSettings } from '../../../src/kafka/config.ts';
import type { Observation } from '../../../src/kafka/observation.ts';
import type { Guarantees } from '../../../src/kafka-suite/config/guarantees.ts';
import { History } from '../../../src/kafka-suite/history/history.ts';
import { noStorage } from '../../../src/kafka-suite/model/stored/storage.ts';
import { Check } from './checks-kit.ts';
import { guarantees, nothingKnown, ordersLog, propertiesOf } from './scenes.ts';

/** The lag time and the session timeout are one second. All nodes share one clock. */
export class Stage {
  readonly checks: Check;
  readonly disk = { losses: 0, damages: 0, replacements: 0 };
  /** The longest hold of the delay points. */
  pointMs = 0;
  rate = 1;
  atUs = 0;
  #heldUs = 0;

  constructor(promised: Guarantees = guarantees()) {
    this.checks = new Check([1, 2, 3], promised, {
      storage: { ...noStorage, pastOf: () => ({ ...this.disk }) },
      timeouts: {
        quorumFetchMs: 500,
        replicaLagMs: () => 1_000,
        brokerSessionMs: () => 1_000,
        heldAtPointMs: () => this.pointMs,
      },
      momentOf: (_, atUs) => {
        return {
          atUs,
          clockUs: atUs * this.rate,
          heldUs: this.#heldUs,
          slowestRate: Math.min(1, this.rate),
        };
      },
    });
  }

  wait(ms: number): this {
    this.atUs += ms * 1_000;
    return this;
  }

  pause(ms: number): this {
    this.#heldUs += ms * 1_000;
    return this.wait(ms);
  }

  shows(...observations: readonly Observation[]): this {
    for (const one of observations) this.checks.observe(one, this.atUs);
    return this;
  }

  sends(api: string, request: object): this {
    this.checks.onRequest.get(api)(this.#message(api, request, null));
    return this;
  }

  /** Node 1 starts to process the request. */
  receives(api: string, request: object, peer = 'c1:1'): this {
    this.checks.onReceive.get(api)({ ...this.#message(api, request, null), peer });
    return this;
  }

  responds(api: string, request: object, answer: object): this {
    this.checks.onResponse.get(api)(this.#message(api, request, answer));
    return this;
  }

  /** The violated properties, then the excuses and settings that explained an anomaly. */
  get found(): string[] {
    return [...propertiesOf(this.checks.soFar()), ...this.checks.rules];
  }

  ends(history = new History()): this {
    this.checks.conclude(history, () => true, this.atUs);
    return this;
  }

  #message(api: string, request: object, answer: object | null): object {
    return {
      atUs: this.atUs,
      node: 1,
      machine: 'b1',
      peer: 'c1:1',
      correlationId: 1,
      api,
      request,
      answer,
    };
  }
}

export const opened = (node: number, end = 0): Observation =>
  ({
    ...{ kind: 'log-opened', node, ...ordersLog },
    ...{ start: 0, end, clean: end === 0, knowledge: nothingKnown },
  }) as Observation;

export const uses = (node: number, settings: Partial<TopicSettings>): Observation => ({
  kind: 'settings-used',
  node,
  ...ordersLog,
  by: 'log',
  settings: { ...defaultTopicSettings, ...settings },
});

export const sets = (
  offset: number,
  name: string,
  value: string | null,
  topic: string | null = 'orders',
): Observation => ({
  kind: 'setting-committed',
  node: 1,
  offset,
  topic,
  name,
  value,
});
