import { expect, it } from 'vitest';
import { errorCode } from '../../../../src/kafka/protocol/errors.ts';
import { Lab, sessionTimeoutMs } from './lab.ts';
import { Process } from './process.ts';

it('a member hears nothing of an assignment that was not committed in time, until it is', () => {
  const lab = new Lab();
  const [a, b] = [new Process(lab, 'a'), new Process(lab, 'b')];
  for (const process of [a, b, a, b, a, b]) process.heartbeat();
  expect(a.ownedNames.length + b.ownedNames.length).toBe(4);

  lab.holdsAppends = true;
  b.leave();
  const late = lab.appends.at(-1)!;
  const codes: number[] = [];
  const hear = (): void => a.heartbeat((answer) => codes.push(answer.errorCode));
  hear();
  for (const { id } of [...lab.appends])
    lab.step({ kind: 'appended', id, errorCode: errorCode.requestTimedOut });
  expect(codes).toEqual([errorCode.coordinatorNotAvailable]);
  // What was appended is in the coordinator's memory, and may be lost with it.
  hear();
  expect(codes).toHaveLength(1);
  expect(lab.appends.at(-1)!.id).toBeGreaterThan(late.id);

  lab.holdsAppends = false;
  while (lab.appends.length > 0) lab.settle();
  expect(codes).toEqual([errorCode.coordinatorNotAvailable, errorCode.none]);
  hear();
  expect(a.ownedNames).toHaveLength(4);
});

it('keeps a member that joined again while its eviction was not committed in time', () => {
  const lab = new Lab();
  const member = new Process(lab, 'a');
  const request = member.request();
  const join = (): void => lab.step({ kind: 'heartbeat', request, respond() {} });
  join();
  lab.holdsAppends = true;
  lab.elapse(sessionTimeoutMs);
  expect(lab.group.memberCount).toBe(0);
  join();
  lab.step({ kind: 'appended', id: lab.appends[0]!.id, errorCode: errorCode.requestTimedOut });
  lab.elapse(sessionTimeoutMs - 1);
  expect(lab.group.memberCount).toBe(1);
});
