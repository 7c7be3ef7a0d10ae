/**
 * Traces of both releases, long traces and oversized files. Each fixture is the trace that the
 * release wrote for `ordeal replay small-loss.ts --seed 1`, compressed with Brotli. The results of
 * the same trial are beside it.
 */
import { cpSync, mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { brotliDecompressSync, gunzipSync, gzipSync } from 'node:zlib';
import { afterAll, describe, expect, it } from 'vitest';
import type { TraceRecord } from '../../src/harness/trace/record.ts';
import { clusterAt } from '../../src/report/walk.ts';
import { writeFailurePage } from '../../src/sweep/results/pages/failure-file.ts';
import { readHistory, traceLines } from '../../src/sweep/results/pages/run-files.ts';
import { traceWindow } from '../../src/sweep/results/pages/trace-window.ts';
import { readResult } from '../../src/sweep/results/result-file.ts';
import { openTraceFile, readTraceFile, traceLimits } from '../../src/sweep/results/trace-file.ts';
import { captured } from './captured.ts';

const root = mkdtempSync(join(tmpdir(), 'ordeal-traces-'));
afterAll(() => rmSync(root, { recursive: true }));

function written(name: string, content: string | Uint8Array): string {
  writeFileSync(join(root, name), content);
  return join(root, name);
}

function stored(commit: string, name: string): { folder: string; trace: string } {
  const from = join(import.meta.dirname, '../fixtures/released', commit);
  const folder = join(root, commit);
  cpSync(join(from, 'results/small-loss/1'), folder, { recursive: true });
  const trace = written(name, brotliDecompressSync(readFileSync(join(from, `trace/${name}.br`))));
  return { folder, trace };
}

const first = stored('2ca8315d', 'trace.tsv');
const second = stored('2ca0dccc', 'trace.jsonl');

async function pageOf({ folder, trace }: typeof first, limit?: number) {
  const { record } = readResult(join(folder, 'result.json'));
  const replayed = { record, folder, trace, reproduce: 'again', summary: 'A loss.' };
  expect(await writeFailurePage(replayed, limit)).toBeNull();
  const html = readFileSync(join(folder, 'report.html'), 'utf8');
  const element = (id: string): string => new RegExp(`id="${id}">([^<]*)<`).exec(html)![1]!;
  const json = gunzipSync(Buffer.from(element('payload'), 'base64')).toString();
  const payload: { trace: TraceRecord[]; history: { type: string }[] } = JSON.parse(json);
  return { html, focus: JSON.parse(element('page-data')), ...payload };
}

describe.each([
  ['2ca8315d', first, 0],
  ['2ca0dccc', second, 1],
])('a trace of %s', (_, files, headerLines) => {
  it('is read line for line', () => {
    const lines = readFileSync(files.trace, 'utf8').trimEnd().split('\n');
    expect([...readTraceFile(files.trace)]).toHaveLength(lines.length - headerLines);
  });

  it('can be filtered by kind', async () => {
    const { stdout } = await captured('trace', files.trace, '--only', 'fault');
    expect(stdout.trimEnd().split('\n')).toEqual([
      expect.stringMatching(/fault begins: isolate on leader of orders-0 \(b\d\) for 14000 ms$/),
      expect.stringMatching(/fault ends: isolate on leader of orders-0/),
    ]);
  });

  it('gets a page with the whole trial', async () => {
    const page = await pageOf(files);
    expect(page.trace).toHaveLength([...traceLines(files.trace)].length);
    expect(clusterAt(page.trace, page.trace.length)).toMatch(/orders-0/);
    expect(page.history.find(({ type }) => type === 'send')).toMatchObject({ topic: 'orders' });
    expect(page.history.find(({ type }) => type === 'poll')).toMatchObject({ stay: null });
    expect(page.html).not.toContain('id="truncated"');
  });
});

describe('a trace that is too long for a page', () => {
  it('keeps the events around the failure, with the same cluster state, and says so', async () => {
    const whole = await pageOf(second);
    const page = await pageOf(second, 200_000);
    const { fromUs, toUs } = page.focus.window;
    expect(page.html).toContain('The trace is longer than the 200000 bytes');
    expect(JSON.stringify(page.trace).length).toBeLessThan(1.5 * 200_000);
    const inside = ({ atUs }: TraceRecord): boolean => atUs > fromUs && atUs < toUs;
    expect(page.trace.filter(inside)).toEqual(whole.trace.filter(inside));
    expect(page.focus.place).toBeGreaterThan(0);
    expect(page.trace[page.focus.place]).toEqual(whole.trace[whole.focus.place]);
    expect(clusterAt(page.trace, page.focus.place + 1)).toBe(
      clusterAt(whole.trace, whole.focus.place + 1),
    );
    const isFault = ({ is }: TraceRecord): boolean => is === 'fault';
    expect(page.trace.filter(isFault)).toEqual(whole.trace.filter(isFault));
    expect(page.history.length).toBeLessThan(whole.history.length);
  });

  it.each([0, 1_500, 2_999])('stays within its limit when the failure is at %i', (focusUs) => {
    const lines = Array.from({ length: 3_000 }, (_, atUs) => {
      const observation = { kind: 'isr-changed', node: 1, partition: `orders-${atUs}` };
      return JSON.stringify({ event: atUs, atUs, machine: 'b1', is: 'observation', observation });
    });
    const window = traceWindow(lines, focusUs, 50_000);
    expect(window.lines.join('').length).toBeLessThanOrEqual(75_000);
    expect(window.places).toContain(focusUs);
    expect(window.lines).toEqual(window.places.map((place) => lines[place]));
  });

  it('is not loaded whole', () => {
    expect(() => traceLines(second.trace, 1_000).map(String)).toThrow('ordeal trace --from');
  });
});

describe('limits', () => {
  const limits = { fileBytes: 100_000, lineBytes: 1_000 };
  const header = { is: 'trace', version: 1, scenario: 'a', seed: '1' } as const;

  it('refuse a trace that is too large before reading it', () => {
    expect(() => readTraceFile(second.trace, limits).next()).toThrow('limit of 100000 bytes');
  });

  it('refuse an endless line', async () => {
    const path = written('endless.jsonl', `${JSON.stringify(header)}\n`);
    truncateSync(path, 1024 * 1024 * 1024);
    const { code, stderr } = await captured('trace', path);
    expect([code, stderr]).toEqual([64, expect.stringContaining('line 2 exceeds the limit of 8')]);
  });

  it('refuse a history that is too large when decompressed, or has an endless line', async () => {
    const bomb = written('bomb.gz', gzipSync('{"type":"poll"}\n'.repeat(100_000)));
    await expect(readHistory(bomb, limits)).rejects.toThrow('100000 bytes when decompressed');
    const line = written('line.gz', gzipSync('x'.repeat(5_000)));
    await expect(readHistory(line, limits)).rejects.toThrow('line 1 exceeds');
    await expect(readHistory(join(root, 'missing.gz'))).rejects.toThrow('ENOENT');
  });

  it('are kept by the writer, and log lines cannot control the terminal', async () => {
    const path = join(root, 'logs.jsonl');
    const file = openTraceFile(path, header);
    for (const message of ['x'.repeat(traceLimits.lineBytes), '\u001b]0;a\u0007\n::error::b']) {
      file.write({ event: 1, time: 0, machine: 's', fact: { is: 'log', level: 'info', message } });
    }
    file.close();
    const { stdout } = await captured('trace', path);
    expect(stdout.trimEnd().split('\n')).toEqual([
      expect.stringContaining('truncated record of'),
      expect.stringContaining('info: \\u001b]0;a\\u0007\\u000a::error::b'),
    ]);
  });
});
