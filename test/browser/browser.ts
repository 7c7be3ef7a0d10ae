/** A real browser for pages: Debian's Chromium, or what `CHROMIUM` names. */
import { existsSync } from 'node:fs';
import type { Browser, Page } from 'playwright-core';
import { runtime } from '../../src/sweep/self.ts';

const executablePath = process.env.CHROMIUM ?? '/usr/bin/chromium';

/**
 * In CI it must be there; elsewhere tests that need it say that they are left out. Its package
 * drives it from Node alone: on Bun it waits for ever. A page is the same whatever wrote it.
 */
export const hasBrowser =
  runtime === 'node' && (existsSync(executablePath) || process.env.CI === 'true');

/** Its package is loaded here only: it wraps `fs`, which the guard of a simulation stumbles over. */
export async function openBrowser(): Promise<Browser> {
  const { chromium } = await import('playwright-core');
  return chromium.launch({ executablePath, args: ['--disable-gpu'] });
}

/** What a page must never have: errors, and requests to anywhere but its own file. */
export interface Troubles {
  readonly errors: string[];
  readonly requests: string[];
}

export function watched(page: Page): Troubles {
  const troubles: Troubles = { errors: [], requests: [] };
  page.on('pageerror', (error) => troubles.errors.push(error.message));
  page.on('console', (message) => {
    if (message.type() === 'error') troubles.errors.push(message.text());
  });
  page.on('request', (request) => {
    if (!request.url().startsWith('file:')) troubles.requests.push(request.url());
  });
  return troubles;
}

/** Opens a file and waits until the whole trial is shown. */
export async function openFile(page: Page, file: string, hash = ''): Promise<void> {
  await page.goto(`file://${file}${hash}`);
  await page.waitForSelector('#explorer[aria-busy=false]');
}
