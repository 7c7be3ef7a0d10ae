import { describe, expect, it } from 'vitest';
import { offsetCommitApi } from '../../../../src/kafka/protocol/apis/08-offset-commit.ts';
import { GroupLab } from './group-lab.ts';

describe.each(['classic', 'consumer'] as const)('a consumer of protocol %s', (protocol) => {
  it('closes at once, also where a listener has waited for its application', async () => {
    const lab = new GroupLab();
    const app = await lab.app({ groupProtocol: protocol });
    await lab.pass(1);
    expect(app.told).toEqual([]);
    let isClosed = false;
    void app.close().then(() => {
      isClosed = true;
    });
    await lab.pass(1);
    expect(isClosed).toBe(true);
  });
});

describe('a consumer that has read a record', () => {
  async function reading(options = {}, clientOptions = {}) {
    const lab = new GroupLab(1);
    lab.write(0, 1);
    const app = await lab.app(options, {}, clientOptions);
    app.run();
    await lab.pass(1);
    return { lab, app, consumer: app.consumer };
  }

  it('gives its last commit half of the time to close, so that it can still leave', async () => {
    const { lab, app, consumer } = await reading();
    lab.upset(offsetCommitApi, 'silence');
    const closed = app.close(4000);
    expect(consumer.close()).toBe(closed);
    expect(await lab.outcome(closed, 1.9)).toBe('open');
    expect(await lab.outcome(closed, 0.2)).toBe('done');
    expect(lab.group.members.size).toBe(0);
  });

  it('takes no new work while it closes, which takes 30 s at most', async () => {
    const { lab, app, consumer } = await reading({ onRevoked: () => new Promise(() => {}) });
    const closed = app.close();
    expect(() => consumer.subscribe(['t'])).toThrow('closed');
    expect(() => consumer.subscribePattern('t')).toThrow('closed');
    expect(() => consumer.unsubscribe()).toThrow('closed');
    expect(() => consumer.waitForRecords(() => {})).toThrow('closed');
    expect(await lab.outcome(closed, 29.9)).toBe('open');
    expect(await lab.outcome(closed, 0.2)).toBe('done');
  });

  it.each(['close', 'unsubscribe'] as const)(
    'is not brought back by metadata that come during its %s',
    async (act) => {
      const ends: (() => void)[] = [];
      const onRevoked = () => new Promise<void>((resolve) => ends.push(resolve));
      const { lab, consumer } = await reading({ onRevoked }, { metadataMaxAgeMs: 1000 });
      void consumer[act]();
      await lab.pass(3);
      ends[0]?.();
      await lab.pass(1);
      expect(lab.group.members.size).toBe(0);
    },
  );

  it('closes only when the commit that its listener has begun has an outcome', async () => {
    const outcomes: unknown[] = [];
    const onRevoked = (): void =>
      consumer.commitAsync(undefined, (error) => outcomes.push(error?.kind));
    const options = { enableAutoCommit: false, defaultApiTimeoutMs: 2000, onRevoked };
    const { lab, app, consumer } = await reading(options);
    lab.upset(offsetCommitApi, 'silence');
    const closed = app.close();
    expect([await lab.outcome(closed, 1.9), lab.group.members.size]).toEqual(['open', 0]);
    expect([await lab.outcome(closed, 0.2), outcomes]).toEqual(['done', ['timeout']]);
  });

  it('tells no listener that waits for the last commit when it is ended', async () => {
    const { lab, app, consumer } = await reading();
    lab.upset(offsetCommitApi, 'silence');
    consumer.unsubscribe();
    await lab.pass(0.1);
    consumer.abort();
    await lab.pass(1);
    expect(app.told).toEqual(['assigned t0']);
  });

  it('answers a commit of nothing in its turn, also where it is ended meanwhile', async () => {
    const { lab, consumer } = await reading();
    const answered: number[] = [];
    const some = [{ topic: 't', partition: 0, offset: 1 }];
    for (const [at, offsets] of [some, [], some].entries())
      consumer.commitAsync(offsets, () => answered.push(at));
    await lab.pass(1);
    expect([answered, lab.count(offsetCommitApi)]).toEqual([[0, 1, 2], 2]);
    const last = consumer.commit([]);
    consumer.abort();
    expect(await lab.outcome(last)).toBe('done');
  });

  it('tells nobody when it is ended, and has and does nothing from then on', async () => {
    const { lab, app, consumer } = await reading();
    consumer.abort();
    await lab.pass(0.1);
    const sent = lab.cluster.requests.length;
    expect(await lab.outcome(consumer.commit(), 60)).toBe('closed failed');
    expect(await lab.outcome(consumer.close(), 0.1)).toBe('done');
    expect(() => consumer.committed([])).toThrow('closed');
    expect(() => consumer.poll()).toThrow('closed');
    expect([app.told, consumer.assignment()]).toEqual([['assigned t0'], []]);
    expect([lab.cluster.requests.length, lab.group.members.size]).toEqual([sent, 1]);
  });
});
