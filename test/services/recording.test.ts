import { expect, it } from 'vitest';
import { InvalidInputError } from '../../src/harness/scenario/input-error.ts';
import { Recording } from '../../src/services/context/recording.ts';

/** The server adds up what it is sent, from `start`. A negative number is a step of Ordeal's own. */
function run(requests, { start = 0, ...given } = {}) {
  const [warned, state] = [[], { started: 0 }];
  const acquire = () => ({ number: state.started++, release() {} });
  const context = { findings: { warnings: { add: (rule) => warned.push(rule) } } };
  const trial = { name: 'db', context, servers: { prepare() {}, acquire, ...given } };
  const recording = new Recording(trial, {}, () => ({ sum: start }));
  const sums = requests.map((n) =>
    recording[n < 0 ? 'ownStep' : 'step'](
      'add',
      `${n}`,
      (one) => Object.assign(one, { sum: one.sum + n }).sum,
    ),
  );
  return { sums, warned, ...state, recorded: { db: recording.responses } };
}

const { recorded } = run([1, 2, 3]);

it('replays without a server', () => {
  expect(run([1, 2, 3], { recorded })).toMatchObject({ sums: [1, 3, 6], started: 0 });
});

it('lets the server catch up when a request differs', () => {
  expect(run([1, 5, 3], { recorded })).toMatchObject({
    sums: [1, 6, 9],
    started: 1,
    warned: ['responses-not-used'],
  });
});

it('reports a server that responds differently, and keeps to the recording', () => {
  expect(run([1, 2, 3], { recorded, compares: true }).warned).toEqual([]);
  expect(run([1, 2, 3], { recorded, compares: true, start: 7 })).toMatchObject({
    sums: [1, 3, 6],
    warned: ['server-not-deterministic'],
  });
});

it("skips a step of Ordeal's own only while it replays a run that lacks the step", () => {
  expect(run([1, -1, 2], { recorded })).toMatchObject({ sums: [1, undefined, 3], started: 0 });
  expect(run([5, -1], { recorded }).sums).toEqual([5, 4]);
  expect(run([1, -1], { recorded: run([1, -1]).recorded }).sums).toEqual([1, 0]);
});

it('names the request for which a replay needs the missing server', () => {
  const acquire = () => {
    throw new InvalidInputError('mongod is missing');
  };
  expect(() => run([1, 5], { recorded, acquire })).toThrow(/lack this run's "add".*is missing/);
});
