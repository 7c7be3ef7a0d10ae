/** A trace given to other tools, opened in one: speedscope, as npm has it. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { ScenarioFolder } from '../cli/scenario-folder.ts';
import { hasBrowser, openBrowser } from './browser.ts';

const viewer = dirname(createRequire(import.meta.url).resolve('speedscope/package.json'));

describe.skipIf(!hasBrowser)('a trace in a viewer of others, in a browser (needs Chromium)', () => {
  const folder = new ScenarioFolder();
  afterAll(() => folder.remove());

  it('shows the phases of the reference scenario, and a process for each machine', async () => {
    const trace = folder.file('trace.jsonl');
    await folder.ordeal('replay', 'reference', '--seed', '1', '--trace', trace);
    const perfetto = folder.file('perfetto.json');
    await folder.ordealTo(perfetto, 'trace', trace, '--to', 'perfetto', '--until', '30');
    // Its command hands a file to its page in the same way.
    const bytes = readFileSync(perfetto).toString('base64');
    const given = folder.write('given.js', `speedscope.loadFileFromBase64('trial', '${bytes}')`);
    const browser = await openBrowser();
    try {
      const page = await browser.newPage();
      const place = join(viewer, 'dist/release/index.html');
      await page.goto(`file://${place}#localProfilePath=${given}`);
      await page.getByText('trial (pid 1), state (tid 1)', { exact: true }).waitFor({
        state: 'attached',
        timeout: 60_000,
      });
      const all = await page.locator('body').textContent();
      for (const process of ['b1', 'b2', 'b3', 'p1', 'c1'])
        expect(all).toMatch(new RegExp(`${process} \\(pid \\d+\\), state`));
    } finally {
      await browser.close();
    }
  });
});
