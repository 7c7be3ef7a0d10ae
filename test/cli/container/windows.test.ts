import { describe, expect, it } from 'vitest';
import { program } from '../../../src/cli/command-line.ts';
import { pathsIn, withoutWindowsPaths } from '../../../src/cli/container/arguments.ts';
import { engineArguments } from '../../../src/cli/container/engine-arguments.ts';
import { pathInContainer, withWindowsPaths } from '../../../src/processes/container/host.ts';

/** The command line that the container gets from a user in C:\shop. */
function wordsInContainer(line: string): string {
  const words = line.split(' ');
  const ordeal = program(() => {});
  const command = ordeal.commands.find((one) => one.name() === words[0])!.action(() => {});
  ordeal.parse(words, { from: 'user' });
  return withoutWindowsPaths(words, pathsIn(command), 'C:\\shop').join(' ');
}

describe('--in-container on Windows', () => {
  it.each([
    ['run scenarios\\a.ts leader-crash', 'run ./scenarios/a.ts leader-crash'],
    ['run c:\\shop\\a.ts --output-dir=..\\out', 'run ./a.ts --output-dir=../out'],
    ['run --reporter junit=D:\\ci\\a.xml', 'run --reporter junit=/ordeal-drive/D/ci/a.xml'],
    ['replay a.ts --seed 1 --plan C:/shop/plan.json', 'replay a.ts --seed 1 --plan ./plan.json'],
    ['run --kafka C:\\shop\\old:D:\\new', 'run --kafka ./old:/ordeal-drive/D/new'],
    ['init --env PATTERN=a\\d', 'init --env PATTERN=a\\d'],
  ])('passes "%s" as "%s"', (typed, passed) => {
    expect(wordsInContainer(typed)).toBe(passed);
  });

  it('prints the paths and the file URLs of the container as those of the host', () => {
    const inside = pathInContainer('c:\\my shop\\a.ts', true);
    expect(withWindowsPaths(`${inside}:3 (file://${inside})`)).toBe(
      'C:/my shop/a.ts:3 (file:///C:/my shop/a.ts)',
    );
  });

  it('mounts the project below its drive, and a volume over node_modules', () => {
    const line = engineArguments({
      kind: 'docker',
      name: 'ordeal-1',
      image: 'node',
      isWindows: true,
      user: 'C:\\Users\\ann',
      input: 'none',
      cwd: 'C:\\shop',
      exchange: 'C:\\cache',
      shared: ['C:\\shop', 'D:\\a,b'],
      replaced: ['C:\\shop\\node_modules'],
    }).join(' ');
    expect(line).toContain('--mount type=bind,source=C:\\shop,target=/ordeal-drive/C/shop ');
    expect(line).toContain('type=bind,"source=D:\\a,b","target=/ordeal-drive/D/a,b" ');
    expect(line).toMatch(/type=volume,source=\S+,target=\/ordeal-drive\/C\/shop\/node_modules /);
    expect(line).toContain('--workdir /ordeal-drive/C/shop ');
  });
});
