import { describe, expect, it } from 'vitest';
import { defaultTopicSettings } from '../../../src/kafka/config.ts';
import { Progress } from '../../../src/kafka-suite/checks/replication/progress.ts';

/** A follower has given up its fetch from 5, which is taken up while that from 9 waits. */
function afterStraggler(): Progress {
  const progress = new Progress();
  progress.use(1, defaultTopicSettings);
  progress.leads(1, [1, 2]);
  progress.asks(2, 0);
  progress.fetched(1, 2, 5, { atUs: 0, isClosed: true });
  progress.fetched(1, 2, 9, { atUs: 0 });
  return progress;
}

function standsAtFive(progress: Progress) {
  progress.heldBack(1, 5, 9, { atUs: 0, lagUs: 1e7 });
  return progress.heldBack(1, 5, 9, { atUs: 1e6, lagUs: 1e7 });
}

describe('a high watermark', () => {
  it('may stand where a late fetch has set its follower back', () => {
    expect(standsAtFive(afterStraggler())).toBeNull();
  });

  it('may wait for a flush that began before flush.messages went, and for no later one', () => {
    const progress = new Progress();
    progress.use(1, { ...defaultTopicSettings, flushMessages: 1 });
    progress.leads(1, [1, 2]);
    progress.use(1, defaultTopicSettings);
    progress.fetched(1, 2, 9, { atUs: 0 });
    expect(standsAtFive(progress)).toBeNull();
    progress.fetched(1, 2, 12, { atUs: 2e6 });
    progress.heldBack(1, 9, 12, { atUs: 2e6, lagUs: 1e7 });
    expect(progress.heldBack(1, 9, 12, { atUs: 3e6, lagUs: 1e7 })).toMatchObject({ held: 12 });
  });

  it('must move once that follower has asked again', () => {
    const progress = afterStraggler();
    progress.asks(2, 0);
    progress.fetched(1, 2, 9, { atUs: 0 });
    expect(standsAtFive(progress)).toMatchObject({ held: 9 });
  });
});
