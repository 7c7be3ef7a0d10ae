/** The commands and the failure page for a system without Kafka. */
import { resolve } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { captured } from '../cli/captured.ts';
import { ScenarioFolder } from '../cli/scenario-folder.ts';
import { hasBrowser, openBrowser } from './browser.ts';

const file = resolve(import.meta.dirname, '../../examples/register/register-lazy-sync.ts');
const folder = new ScenarioFolder();
afterAll(() => folder.remove());

describe.skipIf(!hasBrowser)('the register example (needs Chromium)', () => {
  it('is run, shrunk and reported with a lane for each machine', async () => {
    const flags = ['-j', '1', '--output-dir', folder.file('reports'), '--coverage'];
    const { code, stdout, stderr } = await captured('run', file, '--runs', '12', ...flags);
    expect(code).toBe(1);
    expect(stdout).toContain('1 fault: power-loss all nodes');
    expect(stdout).not.toMatch(/ISR|quorum/);
    const browser = await openBrowser();
    try {
      const page = await browser.newPage();
      const errors: Error[] = [];
      page.on('pageerror', (error) => errors.push(error));
      await page.goto(`file://${/^report: (.+)$/m.exec(stdout + stderr)![1]}`);
      await page.locator('canvas').first().waitFor({ state: 'attached' });
      const text = await page.locator('body').textContent();
      for (const shown of ['was written', 'power-loss', 'n3', 'reader'])
        expect(text).toContain(shown);
      expect(errors).toEqual([]);
    } finally {
      await browser.close();
    }
  });
});
