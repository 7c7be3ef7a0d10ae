import { describe, expect, it } from 'vitest';
import { machinesSchema } from '../../src/trial/scenario/scenario.ts';
import { linesOf } from './stage.ts';

const source = 'console.log(process.version, process.versions.node, process.release.lts)';

describe('nodeVersion', () => {
  it.each([
    [undefined, 'v26.15.1 26.15.1 Lithium'],
    ['22.12.0', 'v22.12.0 22.12.0 Jod'],
    ['v23.1.0', 'v23.1.0 23.1.0 undefined'],
    ['24', 'v24.99.0 24.99.0 Krypton'],
  ])('%s is what the process reports', async (nodeVersion, line) => {
    expect(await linesOf(source, { nodeVersion })).toEqual([line]);
  });

  it.each(['latest', '16', '22.x', ''])('rejects %j', async (nodeVersion) => {
    await expect(linesOf(source, { nodeVersion })).rejects.toThrow(/^nodeVersion: expected/);
    expect(machinesSchema.safeParse({ app: { entry: 'a.js', nodeVersion } }).success).toBe(false);
  });
});
