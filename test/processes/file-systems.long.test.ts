import { describe, expect, it } from 'vitest';
import { trial } from '../../src/index.ts';
import { hasSupervisor, node } from './kit.ts';
import { everyMs, losses } from './supervisor/steps.ts';

const simulated = { entry: new URL('file-systems.mjs', import.meta.url), env: { DATA: '/data' } };
const real = { command: node('file-systems.mjs'), env: { DATA: '{{scratch}}' } };
const faults = losses(14);

async function run(machine, STEPS, fileSystem) {
  const given = {
    name: 'file-systems',
    description: 'What a file holds after a power loss.',
    cluster: false,
    sharedFiles: false,
    fileSystem,
    machines: { store: { ...machine, env: { ...machine.env, STEPS }, mayIdle: true } },
    phases: { warmUpMs: 0, chaosMs: (faults.length + 1) * everyMs, calmMs: 0 },
    faults: { script: faults },
  };
  const { result, plan } = await trial(given);
  return { contents: [...new Set(result.processes[0].output)].sort().join(), plan };
}

describe.each([
  ['a simulated service', simulated],
  ...(hasSupervisor() ? [['a real process', real]] : []),
])('a power loss of %s', (_, machine) => {
  it.each([
    ['create sync', undefined, 'new'],
    ['create sync', 'posix', 'gone,new'],
    ['draft sync rename sync', undefined, 'new'],
    ['draft sync rename', undefined, 'gone,new'],
    ['old draft rename', undefined, 'new,old'],
    ['old draft rename', 'posix', 'empty,new,old'],
  ])('after "%s" with fileSystem %s leaves the file as one of: %s', async (steps, rules, all) => {
    expect((await run(machine, steps, rules)).contents).toBe(all);
  });
});
