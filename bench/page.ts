/** The page of a trial of 200,000 events: written, opened and zoomed in a browser. */
import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { gzipSync } from 'node:zlib';
import { pageAssets } from '../src/sweep/results/pages/assets.ts';
import { writeFailurePage } from '../src/sweep/results/pages/failure-file.ts';
import { hasBrowser, openBrowser, openFile } from '../test/browser/browser.ts';
import { traceOf } from '../test/browser/sample.ts';
import { beyond } from '../test/report/records.ts';
import type { BenchRow } from './row.ts';

/** Zooms and moves for a hundred frames; gives how long the slowest twentieth took at least. */
const zooming = `new Promise((done) => {
  const canvas = document.querySelector('.chart canvas');
  const times = [];
  let last = performance.now();
  const frame = (now) => {
    times.push(now - last);
    last = now;
    if (times.length > 100) return done(times.sort((a, b) => a - b)[95]);
    const deltaY = times.length % 50 < 25 ? -60 : 60;
    const place = { clientX: 600, clientY: canvas.getBoundingClientRect().top + 90 };
    canvas.dispatchEvent(new WheelEvent('wheel', { deltaY, ctrlKey: true, ...place }));
    requestAnimationFrame(frame);
  };
  requestAnimationFrame(frame);
})`;

/** What a replay leaves for the page that tells of it. */
function keepReplay(folder: string, events: number): void {
  const plan = { workload: { consumers: 1 }, faults: [] };
  writeFileSync(join(folder, 'plan.json'), JSON.stringify(plan));
  writeFileSync(join(folder, 'history.jsonl.gz'), gzipSync(''));
  const lines = traceOf(events).map((record) => JSON.stringify(record));
  writeFileSync(join(folder, 'trace.jsonl'), `${lines.join('\n')}\n`);
}

export async function benchPage(share: number): Promise<BenchRow[]> {
  if (!hasBrowser) return [];
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-bench-'));
  const file = join(folder, 'report.html');
  const browser = await openBrowser();
  try {
    await pageAssets();
    keepReplay(folder, Math.round(200_000 * share));
    const trace = join(folder, 'trace.jsonl');
    const begun = performance.now();
    const told = { record: beyond, folder, trace, reproduce: 'again', summary: 'All is calm.' };
    const problem = await writeFailurePage(told);
    if (problem !== null) throw new Error(problem);
    const written = performance.now();
    const page = await browser.newPage({ viewport: { width: 1280, height: 900 } });
    await openFile(page, file);
    const opened = performance.now();
    const frameMs = Number(await page.evaluate(zooming));
    const most = { unit: 'ms', atMost: true } as const;
    return [
      { name: 'write it', value: written - begun, target: 3_000, ...most },
      { name: 'open it', value: opened - written, target: 2_000, ...most },
      { name: 'a slow frame while zooming', value: frameMs, target: 50, ...most },
      { name: 'its size', value: statSync(file).size / 1e6, unit: 'MB' },
    ];
  } finally {
    await browser.close();
    rmSync(folder, { recursive: true });
  }
}
