import { describe, expect, it } from 'vitest';
import { deadlineOf, tooSlow } from '../../../src/kafka-services/recovery/deadline.ts';
import { addRow } from '../../../src/services/effects/table/table.ts';
import { awaitTimers } from '../../../src/services/recovery/timers.ts';
import { billing, flowLane, partition, served, unserved, us } from './kit.ts';

const work = (kind, more) => ({ ...billing, kind, name: kind, ...more });
const servicesOf = (byName) => new Map(Object.entries(byName));
const stated = { limitUs: us(20) };

describe('the deadline after a fault', () => {
  const terms = { after: 'fault', beganUs: us(12), sinceUs: us(10), longUs: us(900) };

  it.each([
    ['is 15 minutes after its end', work('flow'), {}, 910],
    ['leaves a wait a timeout at least', work('route'), { longUs: us(10) }, 42],
    ['is two minutes for optional work', work('commit', { optionalSinceUs: us(15) }), {}, 135],
  ])('%s', (_, one, more, seconds) => {
    expect(deadlineOf(one, { ...terms, ...more })).toBe(us(seconds));
  });
});

describe('the deadline after the load', () => {
  const terms = {
    after: 'load',
    beganUs: us(100),
    sinceUs: us(100),
    busyUs: us(100),
    longUs: us(900),
  };
  const late = { mayBeLate: true };
  const held = { ...stated, heldUntilUs: us(140) };

  it.each([
    ['is 90 s by default', {}, {}, {}, 190],
    ['is 15 minutes if the work may be late', late, {}, {}, 1_000],
    ['is a stated limit, even then', late, stated, {}, 120],
    ['is 90 s if the service may make no progress', late, { isRelaxed: true }, {}, 190],
    ['is 90 s if a wait has run out', late, {}, { longUs: 0 }, 190],
    ['includes the lock of a share group', {}, { ...stated, lockUs: us(30) }, {}, 150],
    ['outlasts the session of an ended member', {}, held, {}, 140],
    ['counts from the last timer', {}, {}, { sinceUs: us(400) }, 490],
  ])('%s', (_, given, allowance, more, seconds) => {
    const services = servicesOf({ billing: allowance, other: { limitUs: us(5_000) } });
    expect(deadlineOf(work('partition', given), { ...terms, services, ...more })).toBe(us(seconds));
  });

  it.each([
    ['is the latest of all services', {}, { other: { limitUs: us(300) } }, {}, 400],
    ['is long if one service states no limit', late, { other: {} }, {}, 1_000],
    ['is the limit if all state one', late, { other: stated }, {}, 120],
    ['ignores an ended member once all is read', {}, { other: held }, { busyUs: us(110) }, 130],
    ['is a moment after the last event if it is shortened', {}, {}, { activeUs: us(103) }, 108],
  ])('of an output %s', (_, given, others, more, seconds) => {
    const services = servicesOf({ billing: stated, ...others });
    expect(deadlineOf(work('output', given), { ...terms, services, ...more })).toBe(us(seconds));
  });
});

describe('a stated limit after a fault', () => {
  const services = servicesOf({ billing: stated, other: {} });
  const lane = (more) => ({ lane: flowLane(served([1]), unserved([10], more)) });
  const ofOther = work('partition', { service: 'other' });

  it.each([
    ['has not passed', [work('partition')], 29, []],
    ['has passed', [work('partition'), work('flow', lane())], 30, ['partition', 'flow']],
    ['does not apply to a service without one', [ofOther], 500, []],
    ['does not apply to commits and writes', [work('commit'), work('destination')], 500, []],
    [
      'does not apply to a new partition',
      [work('partition', { partition: partition({ mayBeUnknown: true }) })],
      500,
      [],
    ],
    [
      'spares an output that another service delays',
      [work('flow', lane()), work('instance'), ofOther],
      500,
      ['instance'],
    ],
  ])('%s', (_, all, now, kinds) => {
    expect(tooSlow(all, services, us(10), us(now)).map(({ kind }) => kind)).toEqual(kinds);
  });
});

describe('a wait for timers at 100 s', () => {
  const simulated = (...left) => ({ end: null, log: null, timersUs: () => left.map(us) });
  const real = { end: null, log: [] };
  function secondsOf(process, { machine = {}, earlier = [], outcome = 'kept' } = {}) {
    const context = {
      processes: { all: [process] },
      machines: { machine },
      effects: {},
      now: () => us(100),
    };
    addRow(context, { origin: { atUs: us(50) }, outcome });
    const untilUs = awaitTimers(context, earlier.map(us));
    return untilUs && untilUs / 1e6;
  }

  it.each([
    ['lasts until the last one', simulated(60, 300), {}, 400],
    ['needs a timer', simulated(), {}, null],
    ['does not extend a stated limit', simulated(60), { machine: { catchUpWithinMs: 1 } }, null],
    ['is not repeated for a periodic job', simulated(60), { earlier: [10] }, null],
    ['is repeated after a failed call', simulated(60), { earlier: [10], outcome: 'rejected' }, 160],
    [
      'is repeated at most ten times',
      simulated(60),
      { earlier: Array(10).fill(10), outcome: 'rejected' },
      null,
    ],
    ['gives a real process two minutes', real, {}, 220],
    ['gives it those only once', real, { earlier: [10], outcome: 'rejected' }, null],
    ['gives it none in real time', { ...real, isRealTime: true }, {}, null],
  ])('%s', (_, process, more, seconds) => {
    expect(secondsOf(process, more)).toBe(seconds);
  });

  it('notes a timer that is due after 15 minutes', () => {
    const process = simulated(1_000);
    expect([secondsOf(process), process.pendingTimerUs]).toEqual([null, us(1_000)]);
  });
});

it('a wait for an input that a filter accepts does not run out, even if the wait is short', () => {
  const terms = { after: 'fault', beganUs: 0, sinceUs: 0, longUs: us(10) };
  expect(deadlineOf({ kind: 'accepted-input' }, terms)).toBe(Infinity);
});
