import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { writePackage } from './stage.ts';

const isNode = !('Deno' in globalThis || 'Bun' in globalThis);
const source = (path: string) => JSON.stringify(new URL(`../../src/${path}`, import.meta.url));

it.runIf(isNode)('loading the first ES module during an event is no escape under tsx', () => {
  const folder = writePackage({
    'main.cjs': "import('./late.mjs');",
    'late.mjs': "console.log('loaded');",
    'run.mjs': `import { nodeProgram } from ${source('node-runtime/node-program.ts')};
      import { installGuard } from ${source('sim/guard.ts')};
      import { World } from ${source('sim/world.ts')};
      const [world, lines] = [new World({ seed: '1' }), []];
      const entry = new URL('main.cjs', import.meta.url);
      const removeGuard = installGuard();
      world.addMachine('a').start(nodeProgram({ entry, onOutput: (_, text) => lines.push(text) }));
      await world.runUntil(1e6);
      removeGuard();
      console.log(world.failure ?? lines[0]);`,
  });
  const output = execFileSync(process.execPath, ['--import', 'tsx', join(folder, 'run.mjs')]);
  expect(String(output).trim()).toBe('loaded');
});
