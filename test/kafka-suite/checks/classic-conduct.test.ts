import { expect, it } from 'vitest';
import {
  encodeAssignment,
  encodeSubscription,
} from '../../../src/kafka/client/group/consumer-protocol.ts';
import { ClassicConduct } from '../../../src/kafka-suite/checks/groups/protocol/classic.ts';

/** A leader joins for `a` and `b`, assigns while it subscribes to `atSync`, and then knows of 4 partitions. */
function blamed(atSync: string[]): string[] {
  const found: string[] = [];
  const stay = { assignors: [], maxPollIntervalUs: 1_000, sessionTimeoutUs: 1_000 };
  const conduct = new ClassicConduct(stay as never, (_, __, what) => void found.push(what));
  const topics = ['a', 'b'];
  let atUs = 0;
  const state = (subscribed: string[], partitionCount: number) => ({
    ...{ atUs: ++atUs, polledUs: atUs, owned: [], isBlocked: false, partitionCount },
    subscription: { topics: subscribed, pattern: null },
  });
  const take = (step: object) => conduct.take(step as never);
  const metadata = encodeSubscription({
    topics,
    userData: null,
    ownedPartitions: [],
    generation: -1,
    rack: null,
  });
  const join = { protocols: [{ metadata }], rebalanceTimeoutMs: 1, sessionTimeoutMs: 1 };
  take({ is: 'request', api: 'JoinGroup', body: join, ...state(topics, 2) });
  const request = {
    is: 'request',
    api: 'SyncGroup',
    body: { assignments: [{}] },
    ...state(atSync, 2),
  };
  take(request);
  const assignment = encodeAssignment({ partitions: [], userData: null });
  take({ is: 'response', request, body: { errorCode: 0, assignment }, ...state(topics, 4) });
  for (let beat = 0; beat < 5; beat++)
    take({ is: 'request', api: 'Heartbeat', ...state(topics, 4) });
  return found;
}

it('compares the partition counts of a leader only for the same subscription', () => {
  expect(blamed(['a'])).toEqual([]);
  expect(blamed(['a', 'b'])).toEqual([expect.stringContaining('learned of new partitions')]);
});
