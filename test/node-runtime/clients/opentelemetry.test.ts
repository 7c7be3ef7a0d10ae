import { expect, it } from 'vitest';
import { ForeignClients } from './cluster.ts';

it('OpenTelemetry follows two concurrent orders through kafkajs', async () => {
  const stage = new ForeignClients('traced');
  await stage.createTopic('t', 1);
  stage.start('app', 'kafkajs-traced.cjs');
  await stage.runWhile(() => stage.exits.length === 0, 30);
  expect(stage.lines.app?.sort()).toEqual([
    'order a > send t > process t > bill a',
    'order b > send t > process t > bill b',
  ]);
});
