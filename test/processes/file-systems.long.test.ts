import { describe, expect, it } from 'vitest';
import { trial } from '../../src/index.ts';
import { planText } from '../../src/sweep/results/plan-file.ts';
import { hasSupervisor, node } from './kit.ts';
import { everyMs, losses } from './supervisor/steps.ts';

const simulated = { entry: new URL('file-systems.mjs', import.meta.url), env: { DATA: '/data' } };
const real = { command: node('file-systems.mjs'), env: { DATA: '{{scratch}}' } };
const faults = losses(14);

async function run(machine, STEPS, fileSystem, ordealVersion) {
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
  const saved = { version: 3, ordealVersion, scenario: given.name, seed: '1', faults };
  const { result, plan } = await trial(given, ordealVersion ? { plan: saved } : {});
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

describe.runIf(hasSupervisor())('the plan of an earlier release', () => {
  it.each([
    ['0.9.0', 'real', 'create sync', 'gone,new'],
    ['0.8.0', 'real', 'create sync', 'new'],
    ['0.9.0', 'simulated', 'create sync', 'new'],
    ['0.8.0', 'simulated', 'old draft rename', 'empty,new,old'],
  ])('keeps the disk of %s for a %s process: %s', async (release, kind, steps, all) => {
    const { contents, plan } = await run({ real, simulated }[kind], steps, undefined, release);
    expect(contents).toBe(all);
    expect(JSON.parse(planText(plan))).toMatchObject({ version: 5, disksOf: release });
  });

  it('follows a scenario that sets fileSystem', async () => {
    expect((await run(real, 'create sync', 'ext4', '0.9.0')).contents).toBe('new');
  });
});
