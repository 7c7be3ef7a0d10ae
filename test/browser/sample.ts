/** A failure with hostile texts everywhere, and as many events as are asked for. */
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import type { TraceRecord } from '../../src/harness/trace/record.ts';
import { failurePage } from '../../src/report/html/failure-page.ts';
import { storyOf } from '../../src/report/story/story.ts';
import { pageAssets } from '../../src/sweep/results/pages/assets.ts';
import { beyond } from '../report/records.ts';

export const hostile = '</script><img src=x onerror="alert(1)"><!--';

const machines = ['b1', 'b2', 'b3', 'c1', 'p1'];

/** Each machine starts, then they ask each other; a log line in the middle is hostile. */
export function traceOf(events: number): TraceRecord[] {
  const starts = machines.map(
    (machine): TraceRecord => ({ event: 1, atUs: 0, machine, is: 'process', change: 'start' }),
  );
  const others = Array.from({ length: events - starts.length }, (_, at): TraceRecord => {
    const exchange = Math.floor(at / 4);
    const step = (['asked', 'received', 'answered', 'heard'] as const)[at % 4]!;
    const isServer = step === 'received' || step === 'answered';
    const place = { event: at + 2, atUs: (at + 1) * 500, machine: isServer ? 'b1' : 'c1' };
    if (at === Math.floor(events / 8) * 4)
      return { ...place, is: 'log', level: 'info', message: `says ${hostile}` };
    const peer = isServer ? 'c1:32768' : 'b1:9092';
    const about = { peer, api: 'Fetch', version: 17, correlationId: exchange };
    return { ...place, is: 'rpc', step, ...about, errors: [], failure: null };
  });
  return [...starts, ...others];
}

export async function samplePage(events: number): Promise<string> {
  const trace = traceOf(events);
  const [violation] = beyond.violations;
  const about = { ...violation!.about, partition: hostile };
  const record = { ...beyond, scenario: hostile, violations: [{ ...violation!, about }] };
  const json = JSON.stringify({ consumers: 1, trace, history: [] });
  return failurePage({
    record,
    story: storyOf(record.violations[0]!, trace),
    summary: hostile,
    reproduce: `again ${hostile}`,
    explanation: null,
    madeBy: 'ordeal',
    payload: (await promisify(gzip)(json)).toString('base64'),
    assets: await pageAssets(),
  });
}
