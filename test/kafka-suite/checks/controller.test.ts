import { describe, expect, it } from 'vitest';
import { zeroUuid } from '../../../src/base/ids.ts';
import type { Observation } from '../../../src/kafka/observation.ts';
import type { Receipt, Statement } from '../../../src/kafka-suite/checks/requests.ts';
import { Check } from './checks-kit.ts';
import {
  appended,
  checkCluster,
  committed,
  flushed,
  guarantees,
  leaderMark,
  metadataLog,
  propertiesOf,
} from './scenes.ts';

/** Node 1 is the only voter and leads; brokers 2 and 3 are unfenced, with sessions of 1 s. */
class Controller {
  readonly #checks = new Check([1], guarantees(), {
    timeouts: { quorumFetchMs: 500, replicaLagMs: () => 1_000, brokerSessionMs: () => 1_000 },
    momentOf: (_, atUs) => ({ atUs, clockUs: atUs, heldUs: this.#heldUs, slowestRate: 1 }),
  });
  #atUs = 0;
  #end = 0;
  #heldUs = 0;

  constructor() {
    this.leads(1).appends().commits(2, false).appends().commits(3, false);
  }

  at(ms: number): this {
    this.#atUs = ms * 1_000;
    return this;
  }

  pausedUntil(ms: number): this {
    this.#heldUs += ms * 1_000 - this.#atUs;
    return this.at(ms);
  }

  leads(epoch: number): this {
    return this.#shows({
      kind: 'quorum-state',
      node: 1,
      epoch,
      role: 'leader',
      leader: 1,
      votedFor: 1,
    });
  }

  appends(): this {
    return this.#shows({ ...appended(1, this.#end++, 1), ...metadataLog } as Observation);
  }

  /** The last record says that of the broker. */
  commits(broker: number, fenced: boolean): this {
    const [node, highWatermark] = [1, this.#end];
    this.#shows(flushed(node, highWatermark, metadataLog));
    this.#shows({ kind: 'quorum-high-watermark', node, epoch: 1, role: 'leader', highWatermark });
    const who = { broker, brokerEpoch: 0, incarnationId: zeroUuid, inControlledShutdown: false };
    return this.#shows({
      kind: 'broker-committed',
      node,
      offset: highWatermark - 1,
      fenced,
      ...who,
    });
  }

  unregisters(broker: number): this {
    return this.#shows({ kind: 'broker-unregistered', node: 1, offset: this.#end, broker });
  }

  elsewhereUnfenced(broker: number): this {
    const who = { broker, brokerEpoch: 9, incarnationId: zeroUuid, inControlledShutdown: false };
    return this.#shows({ kind: 'broker-committed', node: 2, offset: 99, fenced: false, ...who });
  }

  takesUp(api: string, request: object): this {
    this.#checks.onReceive.get(api)!({ atUs: this.#atUs, node: 1, request } as Receipt);
    return this;
  }

  /** A heartbeat, which it answers when `meanwhile` is done. */
  hears(brokerId: number, wants = {}, meanwhile = (): unknown => null): this {
    const request = { brokerId, brokerEpoch: 0, ...wants };
    this.takesUp('BrokerHeartbeat', request);
    meanwhile();
    const said = { atUs: this.#atUs, node: 1, request, answer: { errorCode: 0, isFenced: false } };
    this.#checks.onResponse.get('BrokerHeartbeat')!(said as Statement);
    return this;
  }

  /** Broker 2 alone is heard, every 200 ms. */
  goesOn(fromMs: number, toMs: number): this {
    for (let ms = fromMs; ms <= toMs; ms += 200) this.at(ms).hears(2);
    return this;
  }

  get broken(): string[] {
    return propertiesOf(this.#checks.soFar());
  }

  #shows(observation: Observation): this {
    this.#checks.observe(observation, this.#atUs);
    return this;
  }
}

describe('fenced-by-session', () => {
  it('a broker is silent for a session, and the controller goes on without fencing it', () => {
    expect(new Controller().goesOn(0, 1_200).broken).toEqual(['fenced-by-session']);
    const fences = new Controller().goesOn(0, 1_000).appends().commits(3, true);
    expect(fences.goesOn(1_200, 5_000).broken).toEqual([]);
  });

  it('a controller that was held up answers before it looks at its clock', () => {
    const late = new Controller().hears(2).pausedUntil(9_000).hears(2).hears(2).hears(2);
    expect(late.appends().commits(3, true).goesOn(9_200, 10_000).broken).toEqual([]);
  });

  it('each controller begins all sessions anew', () => {
    expect(new Controller().goesOn(0, 800).leads(2).goesOn(1_000, 2_000).broken).toEqual([]);
  });

  it('a deposed controller has no session for a broker that its successor has unfenced', () => {
    const fenced = new Controller().goesOn(0, 1_000).appends().commits(3, true);
    expect(fenced.elsewhereUnfenced(3).goesOn(1_200, 5_000).broken).toEqual([]);
  });

  it('a broker has no session once its unregistration is committed', () => {
    const asked = () => new Controller().takesUp('UnregisterBroker', { brokerId: 3 });
    expect(asked().unregisters(3).goesOn(0, 5_000).broken).toEqual([]);
    expect(asked().goesOn(0, 5_000).broken).toEqual(['fenced-by-session']);
  });

  it('a broker is fenced that was just heard, and has not asked for it', () => {
    const fenced = (ms: number, wants = {}) =>
      new Controller().hears(2, wants).at(ms).appends().commits(2, true).broken;
    expect(fenced(999)).toEqual(['fenced-by-session']);
    expect(fenced(1_001)).toEqual([]);
    expect(fenced(400, { wantShutDown: true })).toEqual([]);
    expect(fenced(400, { wantFence: true })).toEqual([]);
    const started = new Controller().hears(2, { wantFence: true }).at(100).hears(2);
    expect(started.at(400).appends().commits(2, true).broken).toEqual(['fenced-by-session']);
  });
});

describe('decides-on-committed', () => {
  it('a heartbeat is answered while an earlier decision may still be lost', () => {
    expect(new Controller().appends().hears(2).commits(3, false).broken).toEqual([
      'decides-on-committed',
    ]);
  });

  it('an answer waits for earlier decisions, and not for later ones', () => {
    const waits = new Controller().appends();
    expect(
      waits.hears(2, {}, () => waits.commits(3, false).appends()).commits(3, false).broken,
    ).toEqual([]);
  });

  it("nor for the quorum's own records", () => {
    expect(new Controller().appends().hears(2).appends().commits(3, false).broken).toEqual([]);
  });
});

describe('move-keeps-copies', () => {
  const state = (
    partitionEpoch: number,
    replicas: number[],
    isr: number[],
    adding: number[] = [],
  ) =>
    ({
      ...committed(partitionEpoch, { leader: 1, leaderEpoch: 0, partitionEpoch, isr }),
      replicas,
      adding,
    }) as Observation;
  const moved = (...states: Observation[]) => propertiesOf(checkCluster(states));

  it('a copy in sync goes while one that stays is behind', () => {
    expect(moved(state(1, [1, 2, 3], [1, 3]), state(2, [1, 2], [1]))).toEqual([
      'move-keeps-copies',
    ]);
    expect(moved(state(1, [1, 2, 3], [1, 3]), state(2, [1, 2], [1, 2]))).toEqual([]);
  });

  it('a move that is taken back drops what it has added', () => {
    expect(moved(state(1, [1, 2, 3], [1, 3], [3]), state(2, [1, 2], [1]))).toEqual([]);
  });
});

it('candidate-completeness: a high watermark passes a replica that is eligible', () => {
  const state = (elr: number[]) =>
    committed(1, { leader: 1, leaderEpoch: 0, partitionEpoch: 1, isr: [1], elr });
  const commits = [appended(1, 0, 0), leaderMark(1, 0, 1, [1])];
  expect(checkCluster([state([]), ...commits])).toEqual([]);
  expect(propertiesOf(checkCluster([state([2]), ...commits]))).toEqual(['candidate-completeness']);
});
