import { describe, expect, it } from 'vitest';
import { oldestUnconsumedUs, unfinishedWork } from '../../../src/kafka-services/recovery/work.ts';
import { billing, flowLane, input, partition, range, route, served, unserved, us } from './kit.ts';

/** The fault ended at 9 s, and the first input after it came at 10 s. */
function afterFault({
  now = 60,
  routes = [],
  instances = [],
  isScripted = false,
  isLoading = true,
  counts,
  ...given
}) {
  const {
    partitions = [],
    flows = [],
    results = [],
    destinations = [],
    lastWrite = 0,
    inputs = range(0, now),
  } = given;
  const records = {
    partitions,
    flows,
    lastWriteUs: () => us(lastWrite),
    staleResults: () => results,
    destinations: () => destinations,
    inputsUs: () => inputs.map(us),
  };
  const times = { nowUs: us(now), faultEndUs: us(9), cutoffUs: us(10) };
  const state = {
    after: 'fault',
    ...times,
    isScripted,
    isLoading,
    routes,
    instances,
    records,
    serviceOf: () => 'billing',
  };
  return unfinishedWork(state, counts);
}
const kindsAfterFault = (given) => afterFault(given).map(({ kind }) => kind);

describe('after a fault, a flow whose filter has rejected the first input', () => {
  const filter = {};
  const lane = (...inputs) => ({ ...flowLane(served([1]), ...inputs), filter });
  const other = (...inputs) => ({ ...lane(...inputs), name: 'orders-1 to payments' });

  it.each([
    ['is unfinished until the next input has an output', [lane(unserved([14]))], ['flow']],
    ['is finished once the next input has an output', [lane(served([14]), unserved([20]))], []],
    [
      'is finished by an output of another partition',
      [lane(unserved([20])), other(served([14]))],
      [],
    ],
    [
      'is not finished by the output of another flow',
      [lane(unserved([20])), { ...other(served([14])), filter: {} }],
      ['flow'],
    ],
    ['is finished if the next input takes over 30 s to come', [lane(unserved([41]))], []],
  ])('%s', (_, flows, kinds) => {
    expect(kindsAfterFault({ flows })).toEqual(kinds);
  });

  it.each([
    ['waits for an input while none has come', { now: 20 }, ['accepted-input']],
    ['waits for an input for only 30 s', { now: 40 }, []],
    ['waits for no input after the load has ended', { now: 20, isLoading: false }, []],
  ])('%s', (_, given, kinds) => {
    expect(kindsAfterFault({ flows: [lane()], ...given })).toEqual(kinds);
  });

  it('ignores the input of a partition that never had an output', () => {
    const flows = [lane(), { ...other(), inputs: unserved([10]) }];
    expect(kindsAfterFault({ flows, now: 20 })).toEqual(['accepted-input']);
  });

  it('is finished while it works off a backlog', () => {
    const flows = [lane(input(2, 11), input(3, 17), unserved([4]))];
    expect(kindsAfterFault({ flows, now: 20, isLoading: false })).toEqual([]);
  });

  it('has its filter held back only by its own partitions', () => {
    const partitions = [partition({ unpassed: 12 }), partition({ name: 'audit-0', unpassed: 5 })];
    expect(oldestUnconsumedUs({ partitions, flows: [lane()] })).toBe(us(12));
  });

  it('does not delay a scripted fault', () => {
    expect(kindsAfterFault({ flows: [lane(unserved([14]))], isScripted: true })).toEqual([]);
  });
});

describe('after a fault, a partition', () => {
  const behind = { unpassed: 8, unfetched: 8 };
  const fetched = { unpassed: 8, unfetched: 20 };
  const paid = [flowLane(input(8, 30), input(10, 30))];

  it.each([
    ['has a record from before the cutoff', behind, [], [true]],
    ['has only newer records', { unpassed: 11, unfetched: 11 }, [], []],
    ['got one late commit', { ...behind, commits: [[40, 5]] }, [], [true]],
    [
      'got commits for 6 s',
      {
        ...behind,
        commits: [
          [40, 5],
          [46, 6],
        ],
      },
      [],
      [],
    ],
    [
      'got the same commit twice',
      {
        ...behind,
        commits: [
          [40, 5],
          [46, 5],
        ],
      },
      [],
      [true],
    ],
    [
      'got commits only before the cutoff',
      {
        ...behind,
        commits: [
          [1, 1],
          [9, 5],
        ],
      },
      [],
      [true],
    ],
    ['is fetched, and has no output', fetched, [], [false]],
    ['is fetched, and has an output', fetched, paid, []],
    ['has an output, but is not fetched', behind, paid, [true]],
  ])('that %s', (_, given, flows, blocked) => {
    const work = afterFault({ partitions: [partition(given)], flows });
    expect(work.map(({ isBlocked }) => isBlocked)).toEqual(blocked);
  });
});

describe('after a fault, a flow', () => {
  const before = served(range(0, 3));
  const dead = unserved(range(10, 200), { isRequired: false, hasDeadLetter: true });
  const late = (...ats) => ats.map((at, n) => input(4 + n, at));

  it.each([
    ['has no output since', [before, unserved(range(4, 60))], true],
    ['has an output for a newer input', [before, unserved([4]), served([11])], false],
    ['lacks only outputs of inputs after the cutoff', [served([10]), unserved([11])], false],
    ['has one late output', [before, late(40), unserved([9])], true],
    ['works off its backlog slowly', [before, late(40, 46), unserved([9])], false],
    ['never had an output', [unserved(range(0, 60))], false],
    ['dead-letters new inputs, and retries old ones for 36 s', [before, late(30, 66), dead], true],
    ['dead-letters new inputs, but has outputs for minutes', [before, late(30, 160), dead], false],
    ['owes no output, and gets no input', [before, unserved([9], { isRequired: false })], false],
    ['owes an output, and gets no input', [before, unserved([9])], true],
  ])('that %s', (_, inputs, isUnfinished) => {
    expect(kindsAfterFault({ now: 200, flows: [flowLane(...inputs)] })).toEqual(
      isUnfinished ? ['flow'] : [],
    );
  });
});

describe('after a fault, a route', () => {
  const before = served([6, 7, 8]);

  it.each([
    ['has failed since', [before, unserved(range(10, 20))], 20, true],
    ['has served a request', [before, served([10]), unserved([12])], 20, false],
    ['may have a request that hangs', [before], 40, true],
    ['has had no request for longer than a timeout', [before], 45, false],
    ['may have an id in its path', [served([8])], 20, false],
    ['failed, and then got no request for 90 s', [before, unserved([10])], 100, false],
    ['never worked', [unserved(range(0, 20))], 20, false],
  ])('that %s', (_, inputs, now, isUnfinished) => {
    expect(kindsAfterFault({ now, routes: [route(...inputs)] })).toEqual(
      isUnfinished ? ['route'] : [],
    );
  });
});

describe('after a fault, an instance', () => {
  const instance = (machine, shownAt, sharedRoles) => ({
    ...billing,
    machine,
    roles: new Map(shownAt === null ? [] : [['a server', us(shownAt)]]),
    sharedRoles,
  });

  it.each([
    ['lacks the role that another one has', null, 20, ['a server'], ['billing1 as a server']],
    ['has not shown its role since', 8, 20, ['a server'], ['billing1 as a server']],
    ['has its role again', 12, 20, ['a server'], []],
    ['is a standby', null, 20, [], []],
    ['lacks a role that all have given up', null, null, ['a server'], []],
  ])('that %s', (_, own, other, shared, names) => {
    const instances = [instance('billing1', own, shared), instance('billing2', other, shared)];
    expect(afterFault({ instances }).map(({ name }) => name)).toEqual(names);
  });
});

describe('after a fault, the commits of a consumer that fetches ahead', () => {
  const commits = (given, more) =>
    afterFault({
      now: 130,
      partitions: [partition({ uncommitted: 5, lastInput: 130, ...given })],
      ...more,
    });
  const required = { kind: 'commit', name: 'group billing' };

  it('are required if it gets input and writes nothing', () => {
    expect(commits({})).toMatchObject([required]);
    expect(commits({})[0].optionalSinceUs).toBeUndefined();
  });

  it.each([
    ['still writes', {}, { lastWrite: 100 }],
    ['gets no more input', { lastInput: 20 }, {}],
  ])('are optional if it %s', (_, given, more) => {
    expect(commits(given, more)).toMatchObject([{ ...required, optionalSinceUs: us(10) }]);
  });

  it.each([
    [
      'they go on',
      {
        commits: [
          [40, 5],
          [46, 6],
        ],
      },
      {},
    ],
    ['they cover the cutoff', { uncommitted: 11 }, {}],
    ['a flow shows its progress', {}, { flows: [flowLane(served([5, 12]))] }],
  ])('are not waited for if %s', (_, given, more) => {
    expect(commits(given, more)).toEqual([]);
  });
});

describe('after a fault, a destination', () => {
  const destination = (writes, isRegular = true) => ({
    ...billing,
    name: 'payments',
    writesUs: [1, ...writes].map(us),
    isRegular,
  });

  it.each([
    ['is silent', [], {}, 10],
    ['got a write at once', [12], {}, null],
    ['got one late write', [40], {}, 40],
    ['got late writes for 6 s', [40, 46], {}, null],
    ['got one late write, and the fault is scripted', [40], { isScripted: true }, null],
    ['got one late write after the load had ended', [40], { inputs: range(0, 20) }, null],
    ['had no input before the cutoff', [], { inputs: [11] }, null],
  ])('that %s', (_, writes, more, since) => {
    const work = afterFault({ destinations: [destination(writes)], ...more });
    expect(work.map(({ optionalSinceUs }) => optionalSinceUs)).toEqual(
      since === null ? [] : [us(since)],
    );
  });

  it('that is not regular', () => {
    expect(afterFault({ destinations: [destination([], false)] })).toEqual([]);
  });
});

it('lists results only when no consumer explains them, and routes always', () => {
  const given = {
    partitions: [partition({ unpassed: 8, unfetched: 8 })],
    results: [{ ...billing, name: 'aggregate orders' }],
    routes: [route(served([8]), unserved([59]))],
  };
  expect(kindsAfterFault(given)).toEqual(['partition', 'route']);
  const counts = ({ kind }) => kind !== 'partition';
  expect(kindsAfterFault({ ...given, counts })).toEqual(['result', 'route']);
});

describe('after the load', () => {
  const idle = { partitions: [], openTransactions: [], starts: [], missingOutput: null };
  const behind = {
    partitions: [
      partition({
        unpassed: 99,
        commits: [
          [90, 1],
          [99, 2],
        ],
      }),
    ],
  };
  const open = { openTransactions: [billing] };

  it.each([
    ['all is done', { partitions: [partition({})] }, []],
    ['a consumer is behind, although it goes on', behind, [['partition', false]]],
    ['a consumer is behind after a fault', { ...behind, hadFault: true }, [['partition', true]]],
    ['a transaction is open', { ...open, hadFault: true }, [['transaction', false]]],
    ['a transaction may wait for a hang', { ...open, hasOpenHang: true }, [['transaction', true]]],
    ['a process is joining', { starts: [billing] }, [['start', undefined]]],
    ['a process has just failed', { starts: [{ failedUs: us(80) }] }, [['start', undefined]]],
    ['a process failed long ago', { starts: [{ failedUs: us(60) }] }, []],
    ['an output is in a store', { missingOutput: { mayStillArrive: true } }, [['output', true]]],
  ])('%s', (_, given, expected) => {
    const state = {
      after: 'load',
      nowUs: us(100),
      hadFault: false,
      hasOpenHang: false,
      ...idle,
      ...given,
    };
    expect(unfinishedWork(state).map(({ kind, mayBeLate }) => [kind, mayBeLate])).toEqual(expected);
  });
});
