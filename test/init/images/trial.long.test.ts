import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { entryFile } from '../../../src/sweep/self.ts';
import * as kit from '../../processes/images/machine-kit.ts';
import { draft, folderWith } from './drafted.ts';

kit.useOwnFolder();

it.runIf(kit.canRunImages())('runs a draft with its names, order, mounts and texts', async () => {
  const image = kit.busybox();
  const fetch = 'wget -qO- http://web_site/a; wget -qO- http://old.local:80/a; echo "$$TEXT"';
  const { machines, addresses } = await draft(
    {
      api: {
        image,
        command: kit.serving(fetch),
        environment: { TEXT: '{{port}} {{topic}} {{brokers}} {{address}} {{braces}}' },
        depends_on: ['web_site'],
      },
      web_site: {
        image,
        command: kit.serving('sleep 3'),
        networks: { back: { aliases: ['old.local'] } },
        volumes: ['./www:/www'],
      },
    },
    { 'www/a': 'mounted\n' },
  );
  const { output } = await kit.run(machines, [], { addresses });
  expect(output.api).toEqual([
    'mounted',
    'mounted',
    '{{port}} {{topic}} {{brokers}} {{address}} {{braces}}',
  ]);
});

it('takes several files from the command line, and --profile only with them', () => {
  const cwd = folderWith({
    'a.yml': { services: { api: { image: './none.tar', profiles: ['all'] } } },
    'b.yml': { services: { api: { user: 'nobody' } } },
  });
  const init = (line: string) =>
    spawnSync('node', [entryFile, 'init', ...line.split(' ')], { cwd, encoding: 'utf8' });
  expect(init('--profile all').stderr).toContain('--profile: it needs --images');
  expect(init('--images').stderr).toContain('it has no compose.yaml');
  const { status, stdout } = init('--images a.yml --images b.yml --profile all');
  expect([status, stdout]).toEqual([0, expect.stringContaining('Read a.yml, b.yml.')]);
  expect(existsSync(join(cwd, 'scenarios/shop.ts'))).toBe(true);
});
