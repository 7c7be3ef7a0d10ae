import { expect, it } from 'vitest';
import { notTimed, WakeTimer } from '../../../src/kafka/client/wake-timer.ts';
import { FakeCluster } from './fake-cluster.ts';
import { partsOn } from './parts-on.ts';

it.each<[string, (number | 'pass' | 'close')[], number[]]>([
  ['once, at the earliest time that was asked for', [700, 300, 500], [300]],
  ['again when it is asked after it has fired', [300, 'pass', 1500], [300, 1500]],
  ['at once for a time that is past', ['pass', 200], [1000]],
  ['never for what is not timed', [notTimed], []],
  ['never after it is closed', [300, 'close', 100], []],
])('a wake timer fires %s', async (_, steps, expected) => {
  const cluster = new FakeCluster();
  const { host } = (await partsOn(cluster)).settings;
  const startUs = host.clock.monotonicUs();
  const firedUs: number[] = [];
  const timer = new WakeTimer(host, () => firedUs.push(host.clock.monotonicUs() - startUs));
  for (const step of steps) {
    if (step === 'pass') await cluster.runFor(1);
    else if (step === 'close') timer.close();
    else timer.wakeAt(startUs + step);
  }
  await cluster.runFor(10);
  expect(firedUs).toEqual(expected);
});
