import { type DependencyWrite, mockDependencyTrial } from 'ordeal';
import { World } from 'ordeal/sim';
import { expect, it } from 'vitest';
import { mailServer } from '../../examples/own-dependency/mail-server.ts';

it('runs a dependency in a world, and attributes a request to its client and time', async () => {
  const world = new World({ seed: '1', startMs: 5_000 });
  const trial = mockDependencyTrial({ name: 'mail' }, world);
  const running = await mailServer.create(trial);
  world.addMachine('mail').start(running.program);
  await world.runUntil(1_000_000);
  world.addMachine('api').start(({ network }) => {
    const connection = network.connect(
      { host: 'mail', port: 2525 },
      { onOpen: () => connection.write(Buffer.from('hello\n')), onData() {}, onClose() {} },
    );
    return { stop() {} };
  });
  await world.runUntil(2_000_000);
  const [entry] = running.end().entries();
  expect(entry).toMatchObject({ origin: { machine: 'api' }, record: { value: 'hello' } });
  expect(entry.origin.atUs).toBeGreaterThan(1_000_000);
  expect(trial).toMatchObject({ name: 'mail', startMs: 5_000 });
});

it('replaces the given members at each level, and keeps the other defaults', () => {
  const writes: DependencyWrite[] = [];
  const { wrote, originOf, context } = mockDependencyTrial({
    wrote: (_peer, write) => writes.push(write),
    context: { now: () => 7, messaging: { topicsReadBy: () => ['orders'] } },
  });
  wrote('api:1', { key: 'a', value: 'b' });
  expect(writes).toEqual([{ key: 'a', value: 'b' }]);
  expect(originOf('api:1')).toEqual({ machine: 'api', incarnation: 1, atUs: 7 });
  expect(context.messaging.topicsReadBy('api')).toEqual(['orders']);
  expect([context.messaging.sent(), context.disturbances(0, 7)]).toEqual([[], []]);
  expect(mockDependencyTrial().context.messaging.topicsReadBy('api')).toEqual([]);
});

it('keeps the methods and the state of a mock that is an instance of a class', () => {
  class Servers {
    readonly #names = ['b1'];
    isServer(machine: string): boolean {
      return this.#names.includes(machine);
    }
  }
  const { context } = mockDependencyTrial({ context: { messaging: new Servers() } });
  expect(['b1', 'api'].map(context.messaging.isServer)).toEqual([true, false]);
});

it('throws when the dependency gives up or reports a violation', () => {
  const { giveUp, context } = mockDependencyTrial();
  expect(() => giveUp('no STARTTLS')).toThrow('the dependency gave up: no STARTTLS');
  expect(() =>
    context.findings.violation({ name: 'mail-kept' }, { service: 'api' }, expect.fail),
  ).toThrow('a violation of mail-kept');
});
