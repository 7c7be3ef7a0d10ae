/** Compares the names of a simulated process with those of the Node that runs this test. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { builtinModules, mayExport } from '../../../src/node-runtime/loader/builtin-names.ts';
import { runtimeModules } from '../../../src/node-runtime/modules/registry.ts';
import { Stage } from '../stage.ts';

const entry = join(import.meta.dirname, 'list.cjs');
const isNode = !('Deno' in globalThis || 'Bun' in globalThis);

describe.runIf(isNode)('a simulated process', () => {
  let real = { globals: [], modules: [], types: {} };
  let simulated = {};
  beforeAll(async () => {
    real = JSON.parse(execFileSync(process.execPath, [entry], { encoding: 'utf8', stdio: 'pipe' }));
    const stage = new Stage();
    const known = real.modules.filter((name) => builtinModules.has(name.replace('node:', '')));
    stage.startEntry('m', { entry, args: [JSON.stringify([real.globals, known])] });
    await stage.run(1);
    expect(stage.exits.m, stage.lines.m.join('\n')).toEqual(['0 nothing left to do']);
    simulated = JSON.parse(stage.lines.m[0]).types;
  });

  it('has the built-in modules of Node', () => {
    const names = real.modules.map((name) => name.replace('node:', '')).sort();
    expect([...builtinModules]).toEqual(names);
    expect(Object.keys(runtimeModules).sort()).toEqual(names);
  });

  it('provides or refuses each global, each export and each method of a class', () => {
    const isRefused = (name) => simulated[name.split('#')[0]]?.startsWith('refused');
    const gaps = Object.entries(real.types).filter(([name, type]) => {
      if (/^(function|object)$/.test(type) && isRefused(name)) return false;
      // Node leaves a few functions undefined on Linux.
      return simulated[name] !== type && !(type === 'undefined' && simulated[name] === 'function');
    });
    expect(Object.keys(real.types).length).toBeGreaterThan(3000);
    expect(gaps.map(([name, type]) => `${name}: ${type}, but ${simulated[name]}`)).toEqual([]);
  });

  it('names the export in each refusal', () => {
    const refusals = Object.entries(simulated).filter(([, type]) => type.startsWith('refused'));
    expect(refusals.length).toBeGreaterThan(200);
    expect(refusals.filter(([name, type]) => !type.endsWith(name.split('.').at(-1)))).toEqual([]);
  });

  it('may import each export of Node by name', () => {
    const exports = Object.keys(real.types).flatMap((name) => {
      const [, module, key] = /^(?:node:)?([^.#]+)\.([a-z][^#]*)$/i.exec(name) ?? [];
      return module === undefined ? [] : [[module, key]];
    });
    // Node adds `mainModule` only for a CommonJS entry.
    expect(exports.filter(([module, key]) => !mayExport(module, key))).toEqual([
      ['process', 'mainModule'],
    ]);
  });
});
