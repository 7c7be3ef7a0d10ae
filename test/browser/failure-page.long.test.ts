import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { hasBrowser, openBrowser, openFile, type Troubles, watched } from './browser.ts';
import { hostile, samplePage } from './sample.ts';

describe.skipIf(!hasBrowser)('the page of a failure, in a browser (needs Chromium)', () => {
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-page-'));
  const file = join(folder, 'report.html');
  let browser: Browser;
  let page: Page;
  let troubles: Troubles;

  beforeAll(async () => {
    writeFileSync(file, await samplePage(4_000));
    browser = await openBrowser();
    page = await browser.newPage();
    troubles = watched(page);
    await openFile(page, file);
  });

  afterAll(async () => {
    await browser.close();
    rmSync(folder, { recursive: true });
  });

  const events = () => page.getByRole('listbox', { name: 'Events' }).getByRole('option');
  const now = (): Promise<string | null> => page.locator('.now').textContent();

  it('opens from disk, asks nobody for anything and has no error', () => {
    expect(troubles).toEqual({ errors: [], requests: [] });
  });

  it('shows markup in any payload as text', async () => {
    expect(await page.locator('img').count()).toBe(0);
    expect(await page.locator('header').textContent()).toContain(hostile);
    await page.getByLabel('Search events').fill('onerror');
    const found = events();
    await expect.poll(() => found.count()).toBe(1);
    expect(await found.textContent()).toContain(`says ${hostile}`);
    await page.getByLabel('Search events').fill('');
  });

  it('steps from event to event by key and by button', async () => {
    await expect.poll(() => page.locator('output').textContent()).toBe('4,000 events');
    await events().first().click();
    const first = await now();
    await page.keyboard.press('ArrowRight');
    const second = await now();
    expect(second).not.toBe(first);
    await page.getByRole('button', { name: 'Previous' }).click();
    expect(await now()).toBe(first);
  });

  it('finds an event, and its address leads there', async () => {
    await page.getByLabel('Search events').fill('fetch v17 #700');
    await expect.poll(() => page.locator('output').textContent()).toBe('4 events');
    await events().nth(2).click();
    const there = await now();
    expect(there).toContain('answers c1:32768 Fetch v17 #700');
    const link = new URL(page.url()).hash;
    const other = await browser.newPage();
    await openFile(other, file, link);
    expect(await other.locator('.now').textContent()).toBe(there);
    await other.close();
    await page.getByLabel('Search events').fill('');
  });

  it('zooms until messages are arrows, and back to all', async () => {
    const chart = page.locator('.chart canvas');
    const curves = page.locator('.traffic canvas');
    const [far, farCurves] = [await chart.screenshot(), await curves.screenshot()];
    await chart.click({ position: { x: 300, y: 100 } });
    for (let i = 0; i < 6; i++) await page.keyboard.press('+');
    const near = await chart.screenshot();
    expect(near.equals(far)).toBe(false);
    expect((await curves.screenshot()).equals(farCurves)).toBe(false);
    await page.keyboard.press('0');
    await page.getByRole('button', { name: 'Zoom in' }).click();
    expect(troubles.errors).toEqual([]);
  });

  it('is worked by keyboard alone', async () => {
    const other = await browser.newPage();
    await openFile(other, file);
    const focused = (): Promise<unknown> =>
      other.evaluate('document.activeElement.ariaLabel ?? document.activeElement.textContent');
    const reached: unknown[] = [];
    while (!String(reached.at(-1)).startsWith('Timeline') && reached.length < 60) {
      await other.keyboard.press('Tab');
      reached.push(await focused());
    }
    expect(reached).toEqual(expect.arrayContaining(['Copy', 'Search events', 'Next →']));
    const before = await other.locator('.now').textContent();
    await other.keyboard.press('ArrowLeft');
    await expect.poll(() => other.locator('.now').textContent()).not.toBe(before);
    await other.close();
  });

  it('says what a screen reader needs', async () => {
    const tree = await page.locator('main').ariaSnapshot();
    for (const said of ['region "What happened"', 'img "Timeline of', 'listbox "Events"'])
      expect(tree).toContain(said);
    for (const name of ['The whole trial', 'Events', 'The cluster at this moment'])
      expect(await page.getByRole('region', { name, exact: true }).count()).toBe(1);
    const unnamed = await page.evaluate(
      `[...document.querySelectorAll('button, input, select, section')].filter((one) =>
        !(one.ariaLabel || one.textContent.trim() || one.labels?.length)).length`,
    );
    expect(unnamed).toBe(0);
  });
});
