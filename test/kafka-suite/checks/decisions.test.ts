import { describe, expect, it } from 'vitest';
import type { Observation } from '../../../src/kafka/observation.ts';
import { errorCode as code } from '../../../src/kafka/protocol/errors.ts';
import { metadataTopicId } from '../../../src/kafka/raft/wire.ts';
import { nodeSettings } from '../../../src/kafka-suite/config/settings.ts';
import { appended, committed, metadataLog, ordersLog } from './scenes.ts';
import { Stage } from './stage.ts';

const { topicId } = ordersLog;
const initial = { leader: 2, leaderEpoch: 5, partitionEpoch: 5, isr: [2, 3] };
const within = (partition: object) => ({
  errorCode: 0,
  topics: [{ topicId, partitions: [partition] }],
});

/** Node 1 is the controller. Brokers 1 to 3 are unfenced, and their epochs equal their ids. */
class Controller extends Stage {
  #end = 0;

  constructor(partition: object = {}) {
    super();
    this.shows({ kind: 'metadata-image', node: 1, describe: () => [] });
    this.#commits({ kind: 'topic-committed', topic: 'orders', topicId, deleted: false });
    this.broker(1)
      .broker(2)
      .broker(3)
      .changes({ partitionEpoch: 5, ...partition });
  }

  broker(broker: number, state: object = {}): this {
    const active = {
      fenced: false,
      inControlledShutdown: false,
      incarnationId: 'old',
      logDirs: ['a'],
    };
    return this.#commits({
      kind: 'broker-committed',
      broker,
      brokerEpoch: broker,
      ...active,
      ...state,
    });
  }

  changes(state: object): this {
    return this.#commits({ ...committed(0, initial), partitionEpoch: 6, ...state });
  }

  /** Whether the response passes. `writes` commits the records of the decision. */
  accepts(api: string, request: object, answer: object, writes?: Writes): boolean {
    this.receives(api, request);
    writes?.(this);
    return !this.responds(api, request, { errorCode: 0, ...answer }).found.includes(
      'controller-response-matches-log',
    );
  }

  #commits(record: object): this {
    const offset = this.#end++;
    return this.shows(
      { ...appended(1, offset, 1), ...metadataLog } as Observation,
      { ...record, node: 1, offset } as Observation,
      { kind: 'metadata-applied', node: 1, offset },
    );
  }
}

type Writes = (controller: Controller) => unknown;

describe('controller-response-matches-log', () => {
  const isr = [1, 2, 3];
  const members = isr.map((brokerId) => ({ brokerId, brokerEpoch: brokerId }));
  const alters = (controller: Controller, proposal: object, errorCode: number, logged = isr) =>
    controller.accepts(
      'AlterPartition',
      {
        brokerId: 2,
        brokerEpoch: 2,
        ...within({ ...initial, partitionIndex: 0, newIsrWithEpochs: members, ...proposal }),
      },
      within({ errorCode, leaderId: 2, leaderEpoch: 5, partitionEpoch: 6, isr }),
      (c) => c.changes({ isr: logged }),
    );

  it.each([
    [{ leaderEpoch: 4 }, code.fencedLeaderEpoch],
    [{ partitionEpoch: 4 }, code.invalidUpdateVersion],
    [{ partitionEpoch: 6 }, code.notController],
    [{ newIsrWithEpochs: members.slice(2) }, code.invalidRequest],
    [
      { newIsrWithEpochs: members.with(2, { brokerId: 3, brokerEpoch: 0 }) },
      code.ineligibleReplica,
    ],
  ])('requires that only the proposal %j gets error %i', (proposal, error) => {
    expect(alters(new Controller(), proposal, error)).toBe(true);
    expect(alters(new Controller(), proposal, code.none)).toBe(false);
    expect(alters(new Controller(), {}, error)).toBe(false);
  });

  it('requires an accepted ISR to be logged, and its directories to be online', () => {
    expect(alters(new Controller({ directories: ['a', 'a', 'a'] }), {}, code.none)).toBe(true);
    expect(alters(new Controller({ directories: ['b', 'a', 'a'] }), {}, code.none)).toBe(false);
    expect(alters(new Controller(), {}, code.none, [2, 3])).toBe(false);
  });

  const beats = (
    controller: Controller,
    id: number,
    request: object,
    answer: object,
    writes?: Writes,
  ) =>
    controller.accepts(
      'BrokerHeartbeat',
      {
        brokerId: id,
        brokerEpoch: id,
        currentMetadataOffset: 5,
        wantFence: false,
        wantShutDown: false,
        offlineLogDirs: [],
        ...request,
      },
      { isCaughtUp: true, isFenced: false, shouldShutDown: false, ...answer },
      writes,
    );
  const stops = (controller: Controller, id: number) =>
    beats(controller, id, { wantShutDown: true }, { isFenced: true, shouldShutDown: true }, (c) =>
      c.broker(id, { fenced: true }),
    );
  const fenced = (partition = {}) => new Controller(partition).broker(1, { fenced: true });

  it('requires exactly the stale broker epochs to be rejected', () => {
    const stale = { errorCode: code.staleBrokerEpoch };
    expect(beats(new Controller(), 1, { brokerEpoch: 0 }, stale)).toBe(true);
    expect(beats(new Controller(), 1, { brokerEpoch: 0 }, {})).toBe(false);
    expect(beats(new Controller(), 1, {}, stale)).toBe(false);
  });

  it('requires a broker to be unfenced exactly when it has caught up', () => {
    const unfences: Writes = (c) => c.broker(1);
    expect(beats(fenced(), 1, { currentMetadataOffset: 1 }, {}, unfences)).toBe(true);
    expect(beats(fenced(), 1, { currentMetadataOffset: 0 }, { isCaughtUp: false }, unfences)).toBe(
      false,
    );
    expect(beats(fenced(), 1, {}, { isFenced: true })).toBe(false);
  });

  it('allows the immediate shutdown of a follower, but not of a leader', () => {
    expect([3, 2].map((id) => stops(new Controller(), id))).toEqual([true, false]);
  });

  it.each([true, false])('ends a controlled shutdown once the others know (%s)', (isKnown) => {
    const controller = new Controller();
    beats(controller, 3, {}, {});
    controller.broker(1, { inControlledShutdown: true });
    if (isKnown) beats(controller, 3, {}, {});
    expect(stops(controller, 1)).toBe(isKnown);
  });

  const registration = { brokerId: 1, incarnationId: 'new', previousBrokerEpoch: 1 };
  const registers = (controller: Controller, brokerEpoch: number, request = registration) =>
    controller.accepts('BrokerRegistration', request, { brokerEpoch }, (c) =>
      c.broker(1, { brokerEpoch, fenced: true }),
    );

  it('requires a second process to be rejected only during a session', () => {
    const silentFor = (ms: number) => {
      const controller = new Controller();
      beats(controller, 1, {}, {});
      return controller.wait(ms);
    };
    expect([registers(silentFor(1_001), 5), registers(silentFor(999), 5)]).toEqual([true, false]);
    const duplicate = { errorCode: code.duplicateBrokerRegistration };
    expect(silentFor(999).accepts('BrokerRegistration', registration, duplicate)).toBe(true);
    expect(fenced().accepts('BrokerRegistration', registration, duplicate)).toBe(false);
  });

  it('lets a broker stay in the ELR only after a clean shutdown', () => {
    expect(registers(fenced({ elr: [1] }), 6)).toBe(true);
    expect(registers(fenced({ elr: [1] }), 6, { ...registration, previousBrokerEpoch: -1 })).toBe(
      false,
    );
  });

  it('requires a possible election to move the leader', () => {
    const elects = (partition: object, errorCode: number, writes?: Writes) =>
      new Controller(partition).accepts(
        'ElectLeaders',
        { electionType: 0 },
        {
          replicaElectionResults: [
            { topic: 'orders', partitionResult: [{ partitionId: 0, errorCode }] },
          ],
        },
        writes,
      );
    expect(elects({ isr }, code.none, (c) => c.changes({ isr, leader: 1 }))).toBe(true);
    expect(elects({ isr }, code.none)).toBe(false);
    expect(elects({}, code.preferredLeaderNotAvailable)).toBe(true);
    expect(elects({ isr }, code.preferredLeaderNotAvailable)).toBe(false);
  });
});

describe('legal-partition-change', () => {
  const isLegal = ({ found }: Stage) => !found.includes('legal-partition-change');

  it.each([
    [{ leader: 1, leaderEpoch: 6 }, true],
    [{ leader: 1 }, false],
    [{ leader: 3, leaderEpoch: 6 }, false],
    [{ leaderEpoch: 6 }, false],
    [{ partitionEpoch: 5 }, false],
    [{ isr: [1, 2] }, true],
    [{ isr: [1, 2], elr: [3] }, false],
    [{ isr: [1, 3] }, false],
    [{ isr: [1, 2], replicas: [1, 2], leaderEpoch: 6 }, true],
    [{ isr: [1, 2], replicas: [1, 2] }, false],
  ])('checks %j as %s', (change, expected) => {
    const isr = [1, 2, 3];
    expect(isLegal(new Controller({ isr }).changes({ isr, ...change }))).toBe(expected);
  });

  it('requires a leader as soon as an ELR member is unfenced', () => {
    const offline = new Controller({ leader: -1, isr: [], elr: [2] }).broker(2, { fenced: true });
    expect([isLegal(offline.broker(1)), isLegal(offline.broker(2))]).toEqual([true, false]);
  });
});

describe('broker-reports-its-state', () => {
  const wrong = ['broker-reports-its-state'];
  const reports = (...offsets: number[]) => {
    const stage = new Stage();
    stage.checks.started(1, null);
    stage.shows({ kind: 'metadata-applied', node: 1, offset: 9 });
    for (const currentMetadataOffset of offsets)
      stage.sends('BrokerHeartbeat', { brokerId: 1, brokerEpoch: 7, currentMetadataOffset });
    return stage;
  };

  it('bounds the metadata offset from both sides', () => {
    expect([9, 8, 10].map((offset) => reports(8, offset).found)).toEqual([[], wrong, wrong]);
  });

  it.each([
    ['exited', 7, 0, []],
    ['exited', 6, 0, wrong],
    ['killed', -1, 0, []],
    ['killed', 7, 0, wrong],
    ['killed', 7, 1, ['damaged-disk']],
  ] as const)(
    'checks a process that %s, epoch %i and %i damages',
    (end, previousBrokerEpoch, damages, found) => {
      const stage = reports(9);
      stage.disk.damages = damages;
      stage.checks.started(1, end);
      expect(stage.sends('BrokerRegistration', { brokerId: 1, previousBrokerEpoch }).found).toEqual(
        found,
      );
    },
  );
});

describe('quorum-response-matches-state', () => {
  const voter = (state: object = {}) =>
    new Stage().shows({ ...appended(1, 0, 1), ...metadataLog } as Observation, {
      kind: 'quorum-state',
      node: 1,
      epoch: 5,
      role: 'unattached',
      leader: -1,
      votedFor: -1,
      ...state,
    });
  const accepts = (stage: Stage, api: string, asked: object, errorCode: number) => {
    const request = within(asked);
    stage.receives(api, request).responds(api, request, within({ errorCode, voteGranted: false }));
    return !stage.found.includes('quorum-response-matches-state');
  };
  const mayRefuse = (stage: Stage, asked = {}) =>
    accepts(
      stage,
      'Vote',
      { replicaId: 2, replicaEpoch: 5, lastOffsetEpoch: 1, lastOffset: 1, ...asked },
      code.none,
    );

  it.each(['BeginQuorumEpoch', 'EndQuorumEpoch', 'FetchSnapshot'])(
    'requires %s to fence exactly the old epochs',
    (api) => {
      for (const epoch of [4, 5]) {
        const asked = { leaderEpoch: epoch, currentLeaderEpoch: epoch };
        expect(accepts(voter(), api, asked, code.none)).toBe(epoch === 5);
        expect(accepts(voter(), api, asked, code.fencedLeaderEpoch)).toBe(epoch === 4);
      }
    },
  );

  it('requires a cause for a refused vote', () => {
    expect(mayRefuse(voter(), { lastOffset: 0 })).toBe(true);
    expect([3, 2, -1].map((votedFor) => mayRefuse(voter({ votedFor })))).toEqual([
      true,
      false,
      false,
    ]);
  });

  it('lets a follower refuse a pre-vote only after a fetch', () => {
    const follower = () => voter({ role: 'follower', leader: 3 });
    const served = follower().responds(
      'Fetch',
      { replicaId: -1, replicaState: { replicaId: 1, replicaEpoch: -1 }, topics: [] },
      { responses: [{ topicId: metadataTopicId, partitions: [{ errorCode: 0 }] }] },
    );
    expect(mayRefuse(served, { preVote: true })).toBe(true);
    expect(mayRefuse(follower(), { preVote: true })).toBe(false);
  });
});

describe('forwarded-in-time', () => {
  const timeoutMs = nodeSettings({}).requestTimeoutMs;
  const waits = (ms: number) => new Stage().receives('CreateTopics', {}).wait(ms);
  const responds = (stage: Stage) => stage.responds('CreateTopics', {}, {}).found;

  it('allows the timeout, and the time for which the broker was paused', () => {
    expect(responds(waits(timeoutMs))).toEqual([]);
    expect(responds(waits(timeoutMs).pause(500))).toEqual(['process-held-up']);
  });

  it('reports a late or missing response', () => {
    expect(responds(waits(timeoutMs + 100).pause(500))).toEqual(['forwarded-in-time']);
    expect(waits(timeoutMs + 100).ends().found).toEqual(['forwarded-in-time']);
  });
});
