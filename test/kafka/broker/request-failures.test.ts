import { expect, it } from 'vitest';
import { requestFailures } from '../../../src/kafka/broker/request-failures.ts';
import type { Observation } from '../../../src/kafka/observation.ts';
import { FakeHost } from './fake-host.ts';

const thrownAt = (place: string, message = 'oops'): Error =>
  Object.assign(new Error(message), { stack: `${message}\nat ${place}` });

it('a bug that a request meets is counted and observed, its stack logged once a place', () => {
  const { host, logged } = new FakeHost();
  const observed: Observation[] = [];
  const failed = requestFailures(host, 1, (one) => observed.push(one));
  const errors = [thrownAt('a'), thrownAt('a', 'again'), thrownAt('b')];
  for (const error of errors) failed('Fetch', error);
  expect(logged).toEqual([
    'error: a bug, number 1 so far, failed Fetch: oops\noops\nat a',
    'error: a bug, number 2 so far, failed Fetch: again',
    'error: a bug, number 3 so far, failed Fetch: oops\noops\nat b',
  ]);
  failed('Fetch', 7);
  const all = [...errors, new Error('thrown: 7')];
  expect(observed).toEqual(
    all.map((error) => ({ kind: 'request-failed', node: 1, doing: 'Fetch', error })),
  );
});

it('stacks are logged of a hundred places, each told by its first three frames', () => {
  const { host, logged } = new FakeHost();
  const failed = requestFailures(host, 1, () => {});
  const alike = ['a\nat b\nat c\nat d', 'a\nat b\nat c\nat e', 'a\nat b\nat f'];
  const others = Array.from({ length: 99 }, (_, at) => `place ${at}`);
  for (const place of [...alike, ...others]) failed('Fetch', thrownAt(place));
  expect(logged.flatMap((line, at) => (line.includes('\n') ? [] : [at]))).toEqual([1, 101]);
});
