import { describe, expect, it } from 'vitest';
import { handedOver } from '../../../src/kafka-suite/workload/handed-over.ts';
import { encodeValue } from '../../../src/kafka-suite/workload/values.ts';
import { violationInWords } from '../../../src/report/text/words.ts';
import { Check } from './checks-kit.ts';
import {
  appended,
  checkClients,
  guarantees,
  leaderMark,
  partition,
  propertiesOf,
  Scene,
  topicId,
} from './scenes.ts';

describe('what clients saw', () => {
  it('a history in which everything is read once and in order breaks nothing', () => {
    const scene = new Scene();
    for (let offset = 0; offset < 5; offset++) scene.acked(offset, { key: 'k' });
    scene.read([
      [0, 0],
      [1, 1],
      [2, 2],
    ]);
    scene.read([
      [3, 3],
      [4, 4],
    ]);
    expect(checkClients(scene)).toEqual([]);
  });

  it('lost-write: an acknowledged value below the highest offset read was never read', () => {
    const scene = new Scene();
    for (let offset = 0; offset < 3; offset++) scene.acked(offset);
    scene.read([[0, 0]]);
    scene.read([[2, 2]], 1);
    const [violation, ...rest] = checkClients(scene);
    expect(violation).toMatchObject({ property: 'lost-write', partition: 'orders-0' });
    expect(violationInWords(violation!)).toContain('offset 1 of orders-0');
    expect(rest).toEqual([]);
  });

  it('lost-write: the offset that was acknowledged holds another value', () => {
    const scene = new Scene();
    scene.acked(0);
    scene.acked(0);
    scene.acked(1);
    scene.read([
      [0, 1],
      [1, 2],
    ]);
    expect(propertiesOf(checkClients(scene))).toEqual(['lost-write']);
  });

  it('unseen: an acknowledged value above all that was read', () => {
    const scene = new Scene();
    scene.acked(0);
    scene.acked(1);
    scene.read([[0, 0]]);
    expect(propertiesOf(checkClients(scene))).toEqual(['unseen']);
  });

  it('a value of unknown outcome may be read or not', () => {
    const scene = new Scene();
    scene.failed('info');
    scene.failed('info');
    scene.read([[0, 1]]);
    expect(checkClients(scene)).toEqual([]);
  });

  it('failed-read: a value whose send certainly failed, or that nobody sent', () => {
    const failed = new Scene();
    failed.failed('fail');
    failed.read([[0, 0]]);
    expect(propertiesOf(checkClients(failed))).toEqual(['failed-read']);
    const invented = new Scene();
    invented.read([[0, 7]]);
    expect(propertiesOf(checkClients(invented))).toEqual(['failed-read']);
  });

  it('inconsistent-offsets: a value stands elsewhere than acknowledged', () => {
    const scene = new Scene();
    scene.acked(0);
    scene.acked(0, { producer: 1 });
    scene.read([
      [0, 1],
      [1, 0],
    ]);
    expect(propertiesOf(checkClients(scene))).toEqual(['inconsistent-offsets']);
  });

  it('consistent-read: a record once consumed changed', () => {
    const scene = new Scene();
    scene.acked(0);
    scene.failed('info');
    scene.read([[0, 0]], 0);
    scene.read([[0, 1]], 1);
    expect(propertiesOf(checkClients(scene))).toEqual(['consistent-read']);
  });

  it('read-as-sent: a record was handed over with another key', () => {
    const scene = new Scene();
    scene.acked(0);
    scene.history.shapes[0] = { valueBytes: 10, headers: 0 };
    const poll = { consumer: 0, stay: null, phase: 'workload', partition } as const;
    const read = (key: Uint8Array | null, session: number) =>
      handedOver(scene.history, { ...poll, session, atUs: 5 }, [
        { offset: 0, key, value: encodeValue(0, 10), headers: [] },
      ]);
    read(null, 0);
    expect(checkClients(scene)).toEqual([]);
    read(new Uint8Array(2), 1);
    const violations = checkClients(scene);
    expect(propertiesOf(violations)).toEqual(['read-as-sent']);
    expect(violationInWords(violations[0]!)).toContain('its key differs from what was sent');
  });

  it('a record that was deleted may be there again, whichever of the two is handed over first', () => {
    const checked = (start: number, ...offsets: readonly number[]): string[] => {
      const scene = new Scene();
      scene.acked(3);
      for (const [consumer, offset] of offsets.entries()) scene.read([[offset, 0]], consumer);
      const checks = new Check([1], guarantees());
      for (let offset = 0; offset < 4; offset++) checks.observe(appended(1, offset, 0), 0);
      checks.observe(leaderMark(1, 0, 4, [1]), 0);
      checks.observe({ kind: 'log-start-moved', node: 1, partition, topicId, start, nowMs: 0 }, 0);
      return propertiesOf(checks.conclude(scene.history, () => true, 1_000_000));
    };
    expect(checked(2, 1, 3)).toEqual([]);
    expect(checked(2, 3, 1)).toEqual([]);
    expect(checked(1, 3, 1)).toEqual(['duplicate']);
  });

  it('duplicate: one value at two offsets', () => {
    const scene = new Scene();
    scene.acked(1);
    scene.read([
      [0, 0],
      [1, 0],
    ]);
    const violations = checkClients(scene);
    expect(propertiesOf(violations)).toEqual(['duplicate']);
    expect(violationInWords(violations[0]!)).toContain(
      'offset 0 of orders-0 and at offset 1 of orders-0',
    );
    expect(checkClients(scene, false)).toEqual([]);
  });

  it('nonmonotonic-send: acknowledged offsets of one producer step back', () => {
    const scene = new Scene();
    scene.acked(1, { key: 'a' });
    scene.acked(0, { key: 'b' });
    scene.read([
      [0, 1],
      [1, 0],
    ]);
    expect(propertiesOf(checkClients(scene))).toEqual(['nonmonotonic-send']);
    expect(checkClients(scene, false)).toEqual([]);
  });

  it('record-order: records of one producer and key stand in another order than sent', () => {
    const scene = new Scene();
    for (let i = 0; i < 2; i++)
      scene.history.failSend(scene.send({ key: 'k' }), 5000, 'info', {
        error: 'timed out',
        cause: 'timeout',
      });
    scene.read([
      [0, 1],
      [1, 0],
    ]);
    expect(propertiesOf(checkClients(scene))).toEqual(['record-order']);
    expect(checkClients(scene, false)).toEqual([]);
  });

  it.each([
    ['p0', true],
    ['p0.1', false],
  ])('record-order holds within a transactional id: p0, then %s', (second, isBroken) => {
    const scene = new Scene();
    for (const transactionalId of ['p0', second]) {
      const transaction = scene.history.transactions.begin({
        transactionalId,
        by: 'p0',
        beganUs: 0,
      });
      const from = {
        producer: 0,
        incarnation: 0,
        topic: 'orders',
        key: 'k',
        acks: 'all',
        invokedUs: 0,
      };
      scene.history.invokeSend(from, transaction);
    }
    scene.read([
      [0, 1],
      [1, 0],
    ]);
    expect(propertiesOf(checkClients(scene)).includes('record-order')).toBe(isBroken);
  });

  it('record-order says nothing of other keys, producers and incarnations', () => {
    const scene = new Scene();
    const senders = [
      { key: 'a' },
      { key: 'b' },
      { key: 'a', producer: 1 },
      { key: 'a', incarnation: 1 },
    ];
    for (const sender of senders)
      scene.history.failSend(scene.send(sender), 5000, 'info', {
        error: 'timed out',
        cause: 'timeout',
      });
    scene.read([
      [0, 3],
      [1, 2],
      [2, 1],
      [3, 0],
    ]);
    expect(checkClients(scene)).toEqual([]);
  });

  it('poll-skip: a consumer jumps over a record that another one read', () => {
    const scene = new Scene();
    for (let offset = 0; offset < 3; offset++) scene.acked(offset);
    scene.read(
      [
        [0, 0],
        [2, 2],
      ],
      0,
    );
    scene.read(
      [
        [0, 0],
        [1, 1],
        [2, 2],
      ],
      1,
    );
    const violations = checkClients(scene);
    expect(propertiesOf(violations)).toEqual(['poll-skip']);
    expect(violationInWords(violations[0]!)).toContain('consumer 0');
  });

  it('a gap in which nobody read anything is no skip', () => {
    const scene = new Scene();
    scene.acked(0);
    scene.acked(2);
    scene.read([
      [0, 0],
      [2, 1],
    ]);
    expect(checkClients(scene)).toEqual([]);
  });

  it('nonmonotonic-poll: a consumer steps back within a session, not across two', () => {
    const back = new Scene();
    back.acked(0);
    back.acked(1);
    back.read([
      [0, 0],
      [1, 1],
    ]);
    back.read([[1, 1]]);
    expect(propertiesOf(checkClients(back))).toEqual(['nonmonotonic-poll']);
    const again = new Scene();
    again.acked(0);
    again.acked(1);
    again.read(
      [
        [0, 0],
        [1, 1],
      ],
      0,
      0,
    );
    again.read(
      [
        [0, 0],
        [1, 1],
      ],
      0,
      1,
    );
    expect(checkClients(again)).toEqual([]);
  });

  it('sends-complete: a send is never answered', () => {
    const scene = new Scene();
    scene.send();
    expect(propertiesOf(checkClients(scene))).toEqual(['sends-complete']);
    scene.history.abandonPending(0, 9000);
    expect(checkClients(scene)).toEqual([]);
  });

  it('keeps the first few of many violations of a kind', () => {
    const scene = new Scene();
    for (let offset = 0; offset < 50; offset++) scene.acked(offset);
    scene.read([[49, 49]]);
    expect(checkClients(scene)).toHaveLength(3);
  });
});
