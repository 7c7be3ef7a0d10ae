/** Prints two digests for each conformance program: of its events, and of its timed output. */

import { createHash } from 'node:crypto';
import { nodeProgram } from '../../../src/node-runtime/node-program.ts';
import { installGuard } from '../../../src/sim/guard.ts';
import { World } from '../../../src/sim/world.ts';
import { programs } from './programs.ts';

for (const { name, entry, cwd, env } of programs) {
  const world = new World({ seed: 'digests', tieBreak: 'random', splitWrites: true });
  const output = createHash('sha256');
  const onOutput = (_stream, text) => output.update(`${world.now} ${text}`);
  world.addMachine('app').start(nodeProgram({ entry, cwd, env, onOutput }));
  const removeGuard = installGuard();
  await world.runUntil(60_000_000);
  removeGuard();
  if (world.failure !== null) throw world.failure;
  console.log(name, world.digest, output.digest('hex').slice(0, 16));
}
