import { readFileSync } from 'node:fs';
import type { Browser } from 'playwright-core';
import { afterAll, describe, expect, it } from 'vitest';
import { ScenarioFolder, type Started } from '../cli/scenario-folder.ts';
import { hasBrowser, openBrowser } from './browser.ts';

describe.skipIf(!hasBrowser)('ordeal play, in a browser (needs Chromium)', () => {
  const folder = new ScenarioFolder();
  let browser: Browser | null = null;
  let url = '';

  afterAll(async () => {
    await browser?.close();
    folder.remove();
  });

  /** The address that the command will name: to be asked for before it can have spoken. */
  const address = ({ process: { stdout } }: Started): Promise<string> =>
    new Promise((resolve) => {
      stdout!.on('data', (text: string) => {
        const found = /http:\S+/.exec(text);
        if (found !== null) resolve(found[0]);
      });
    });

  it('hits by a click, and keeps a plan that gives the same digest again', async () => {
    const played = folder.start(...folder.named(['play', 'calm', '--seed', '3']));
    const named = address(played);
    browser = await openBrowser();
    const page = await browser.newPage();
    url = await named;
    await page.goto(url);
    await page.getByRole('button', { name: 'Choose b2' }).click();
    await page.getByRole('button', { name: 'Crash' }).click();
    await page.locator('.map .down').waitFor();
    await page.getByRole('region', { name: 'News' }).getByText('b2 is down').waitFor();
    await page.getByRole('button', { name: 'Heal and check' }).click();
    const said = await page.locator('.decision').textContent({ timeout: 120_000 });
    const digest = /digest (\w{16})/.exec(said!)![1]!;
    const plan = folder.file('reports/calm/3/play/plan.json');
    const { faults } = JSON.parse(readFileSync(plan, 'utf8'));
    expect(faults).toMatchObject([{ kind: 'crash', target: 'b2', byHand: true }]);
    const again = await folder.ordeal(
      ...folder.named(['replay', 'calm', '--seed', '3', '--plan', plan]),
    );
    expect(again.stdout).toContain(`digest ${digest}`);
  });

  it('lets no other page move', async () => {
    const { status } = await fetch(url, { method: 'POST', body: '{"decide":true}' });
    expect(status).toBe(403);
  });
});
