/**
 * Vitest runs this before each quick file. The file fails if it simulates too many events or starts
 * a process. Neither depends on the speed of the machine.
 */
import childProcess from 'node:child_process';
import { syncBuiltinESMExports } from 'node:module';
import { afterAll } from 'vitest';
import { Kernel } from '../src/sim/kernel.ts';
import { type Usage, whyTooSlow } from './quick-rule.ts';

/** This module is evaluated again for each file of a shared process. */
const key = Symbol.for('ordeal quick usage');
const usage: Usage = Reflect.get(globalThis, key) ?? startCounting();
Object.assign(usage, { events: 0, commands: [] });

afterAll(() => {
  const why = whyTooSlow(usage);
  if (why !== null) throw new Error(why);
});

function startCounting(): Usage {
  const counts: Usage = { events: 0, commands: [] };
  Object.defineProperty(globalThis, key, { value: counts });
  const { run } = Kernel.prototype;
  Kernel.prototype.run = async function (...given) {
    const before = this.events;
    await run.apply(this, given);
    counts.events += this.events - before;
  };
  for (const name of [
    'spawn',
    'spawnSync',
    'fork',
    'execFile',
    'execFileSync',
    'execSync',
  ] as const) {
    Reflect.set(
      childProcess,
      name,
      new Proxy(childProcess[name], {
        apply(start, self, given) {
          counts.commands.push(given[0]);
          return Reflect.apply(start, self, given);
        },
      }),
    );
  }
  syncBuiltinESMExports();
  return counts;
}
