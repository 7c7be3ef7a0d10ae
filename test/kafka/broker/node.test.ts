import { expect, it } from 'vitest';
import { kafkaNode } from '../../../src/kafka/broker/node.ts';
import { World } from '../../../src/sim/world.ts';
import { configOf } from './ask.ts';

it('a node halts, and says why, where the port of its broker is taken', async () => {
  const world = new World({ seed: 'node' });
  const exits: string[] = [];
  const machine = world.addMachine('m1');
  machine.onExit = (code, reason) => exits.push(`${code} ${reason}`);
  const config = configOf(1);
  machine.start(kafkaNode({ ...config, voters: config.voters.slice(0, 1), brokerPort: 9093 }));
  await world.runUntil(10_000_000);
  expect(exits).toEqual([expect.stringMatching(/^1 cannot listen on port 9093: .*another port$/)]);
});
