import { utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { cachedOutput } from '../../src/processes/virtual/cached-output.ts';
import { supervisorPath } from '../../src/processes/virtual/executable.ts';
import { writePackage } from '../node-runtime/stage.ts';
import { hasSupervisor } from './kit.ts';

const job = { description: 'Testing the cache', command: ['/bin/true'], files: {}, seed: 0 };

it.runIf(hasSupervisor())('keeps an output if another worker compiles the same supervisor', () => {
  const input = join(writePackage({}), 'input');
  writeFileSync(input, '');
  const first = cachedOutput(job, [input]);
  expect(first).not.toBeNull();
  utimesSync(supervisorPath(), new Date(), new Date());
  expect(cachedOutput(job, [input])).toBe(first);
  utimesSync(input, 1, 1);
  expect(cachedOutput(job, [input])).not.toBe(first);
});

it.runIf(hasSupervisor())('makes an output again after a build that keeps size and time', () => {
  const input = join(writePackage({}), 'input');
  const outputs = ['a', 'b'].map((text) => {
    writeFileSync(input, text);
    utimesSync(input, 1, 1);
    return cachedOutput(job, [input]);
  });
  expect(outputs[1]).not.toBe(outputs[0]);
});

it.runIf(hasSupervisor())(
  'keeps apart the outputs of jobs with other files, variables or seeds',
  () => {
    const changes = [
      {},
      { files: { 'server.properties': 'a=1' } },
      { env: { A: '1' } },
      { seed: 1 },
    ];
    const outputs = changes.map((change) => cachedOutput({ ...job, ...change }, []));
    expect(new Set(outputs).size).toBe(changes.length);
  },
);
