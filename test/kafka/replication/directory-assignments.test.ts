import { describe, expect, it } from 'vitest';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import type { AssignDirectoriesAnswer } from '../../../src/kafka/replication/contract.ts';
import { DirectoryAssignments } from '../../../src/kafka/replication/directories/directory-assignments.ts';
import type { Bench } from './bench.ts';
import { ManualHost } from './manual-host.ts';

/** With `t-0` on its way to the controller, as lying in `a`. */
function telling() {
  const world = new ManualHost();
  const sent: Bench['assignments'] = [];
  const heard: boolean[] = [];
  const assignments = new DirectoryAssignments({
    host: world.host,
    node: 1,
    brokerEpoch: () => 101,
    controller: {
      alterPartition() {},
      assignDirectories: (request, done) => void sent.push({ request, done }),
    },
  });
  assignments.want('t', 0, 'a', (isTaken) => heard.push(isTaken));
  world.advance(0);
  const answer = (given: AssignDirectoriesAnswer | null): void => {
    sent.at(-1)?.done(given);
    world.advance(0);
  };
  return { answer, assignments, heard, sent, world };
}

function answerOf(code: number, partitionIndex = 0): AssignDirectoriesAnswer {
  const topics = [{ topicId: 't', partitions: [{ partitionIndex, errorCode: code }] }];
  return { throttleTimeMs: 0, errorCode: 0, directories: [{ id: 'a', topics }] };
}

describe('where replicas lie', () => {
  it('is told one request at a time, by directory and topic, without what was forgotten', () => {
    const { answer, assignments, sent, world } = telling();
    for (const index of [1, 2, 3]) assignments.want('t', index, 'a');
    assignments.want('u', 0, 'a');
    assignments.want('u', 1, 'b');
    assignments.forget('t', 2);
    world.advance(1_000_000);
    expect(sent).toHaveLength(1);
    answer(answerOf(0));
    const of = (topicId: string, ...indexes: number[]) => ({
      topicId,
      partitions: indexes.map((partitionIndex) => ({ partitionIndex })),
    });
    const directories = [
      { id: 'a', topics: [of('t', 1, 3), of('u', 0)] },
      { id: 'b', topics: [of('u', 1)] },
    ];
    expect(sent[1]?.request).toEqual({ brokerId: 1, brokerEpoch: 101, directories });
  });

  it.each([
    ['taken', answerOf(0), true],
    ['refused', answerOf(errorCode.notLeaderOrFollower), false],
    ['left out of the answer', answerOf(0, 1), false],
  ])('is told once, however often it is wanted, where it is %s', (_, given, isTaken) => {
    const { answer, assignments, heard, sent, world } = telling();
    assignments.want('t', 0, 'a');
    answer(given);
    expect([heard, sent.length, world.timersSet]).toEqual([[isTaken], 1, 1]);
  });

  it.each([null, { ...answerOf(0), errorCode: errorCode.notController }])(
    'is told again half a second after a failure (%#)',
    (failure) => {
      const { answer, assignments, heard, sent, world } = telling();
      answer(failure);
      assignments.want('t', 1, 'a');
      world.advance(499_999);
      expect([heard, sent.length]).toEqual([[], 1]);
      world.advance(1);
      answer(answerOf(0));
      expect([heard, sent.length]).toEqual([[true], 2]);
    },
  );

  it.each([
    ['b', null],
    ['a', () => {}],
  ])('is not settled by the answer to an earlier wish (now %s)', (id, onAnswered) => {
    const { answer, assignments, heard, sent } = telling();
    assignments.want('t', 0, id, onAnswered);
    answer(answerOf(0));
    expect([heard, sent[1]?.request.directories[0]?.id]).toEqual([[], id]);
  });

  it('is told of at most 2,250 in one request', () => {
    const { answer, assignments, sent } = telling();
    for (let index = 1; index <= 2251; index++) assignments.want('t', index, 'a');
    for (let times = 0; times < 3; times++) answer(answerOf(0));
    const sizes = sent.map(({ request }) => request.directories[0]?.topics[0]?.partitions.length);
    expect(sizes).toEqual([1, 2250, 1]);
  });

  it('is told no more after the close', () => {
    const { answer, assignments, sent, world } = telling();
    answer(answerOf(0));
    assignments.close();
    assignments.want('t', 1, 'a');
    world.advance(1_000_000);
    expect(sent).toHaveLength(1);
  });
});
