import { expect, it } from 'vitest';
import { kafkaConsumerRules } from '../../../../src/kafka/group/consumer/rules.ts';
import { errorCode } from '../../../../src/kafka/protocol/errors.ts';
import { wrongRulesOf } from '../../../kafka-suite/bugs/wrong-rules-of.ts';
import { Lab, sessionTimeoutMs } from './lab.ts';
import { Process } from './process.ts';

it('a join that comes behind a later one of its member gives nothing of that member away', () => {
  const lab = new Lab();
  const [a, b] = [new Process(lab, 'a'), new Process(lab, 'b')];
  const givenUp = a.request();
  a.heartbeat(undefined, false, { connection: 2 });
  b.heartbeat();
  const codes: number[] = [];
  const respond = lab.asked((answer: { errorCode: number }) => codes.push(answer.errorCode));
  lab.step({ kind: 'heartbeat', request: givenUp, respond });
  b.heartbeat();
  expect([a.ownedNames.length, b.ownedNames.length]).toEqual([4, 0]);
  expect(codes).toEqual([errorCode.coordinatorNotAvailable]);

  for (const process of [a, a, b]) process.heartbeat(undefined, false, { connection: 3 });
  expect([a.ownedNames.length, b.ownedNames.length]).toEqual([2, 2]);
});

it('the connection of a join that was never stored is forgotten with its session', () => {
  const lab = new Lab();
  const a = new Process(lab, 'a');
  lab.refusesAppends = errorCode.coordinatorNotAvailable;
  a.heartbeat(undefined, false, { connection: 2 });
  lab.refusesAppends = null;
  lab.elapse(sessionTimeoutMs);
  a.heartbeat(undefined, false, { connection: 1 });
  expect(a.ownedNames).toHaveLength(4);
});

it('a member may revoke, beat and leave on an older connection', () => {
  const lab = new Lab();
  const [a, b] = [new Process(lab, 'a'), new Process(lab, 'b')];
  const codes: number[] = [];
  const note = ({ errorCode: code }: { errorCode: number }) => void codes.push(code);
  a.heartbeat(undefined, false, { connection: 2 });
  for (const process of [b, a, a, b]) process.heartbeat(note);
  expect([a.ownedNames.length, b.ownedNames.length]).toEqual([2, 2]);
  a.leave(note);
  expect([codes, lab.group.memberCount]).toEqual([[0, 0, 0, 0, 0], 1]);
});

it('a join that is retried on the older connection succeeds', () => {
  const lab = new Lab();
  const a = new Process(lab, 'a');
  const codes: number[] = [];
  a.heartbeat(undefined, false, { connection: 2 });
  a.forget();
  for (const _ of [1, 2]) a.heartbeat((answer) => codes.push(answer.errorCode));
  expect(codes).toEqual([errorCode.coordinatorNotAvailable, errorCode.none]);
});

it('with the rule of Kafka, an abandoned join gives partitions a second owner', () => {
  const lab = new Lab({
    rules: { ...kafkaConsumerRules, ...wrongRulesOf('abandoned-join', 'consumer') },
  });
  const [a, b] = [new Process(lab, 'a'), new Process(lab, 'b')];
  const request = a.request();
  a.heartbeat(undefined, false, { connection: 2 });
  b.heartbeat();
  lab.step({ kind: 'heartbeat', request, respond: lab.asked(() => {}) });
  b.heartbeat();
  expect([a.ownedNames.length, b.ownedNames.length]).toEqual([4, 2]);
});
