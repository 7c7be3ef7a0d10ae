import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { scenario, trial } from '../../src/index.ts';
import { base } from './kit.ts';

const folder = mkdtempSync(join(tmpdir(), 'ordeal-load-'));
afterAll(() => rmSync(folder, { recursive: true }));
let files = 0;
function fileOf(content) {
  const file = join(folder, `${files++}.jsonl`);
  writeFileSync(file, content);
  return file;
}

const written = async (load) => {
  const { history, result } = await trial({ ...base, load: [{ topic: 'orders', ...load }] });
  const writes = history.observed.of('produce').filter(({ outcome }) => outcome === 'acknowledged');
  return { result, writes, records: writes.flatMap(({ records }) => records) };
};

describe('load', () => {
  it('writes text, bytes, JSON, tombstones and headers', async () => {
    const made = [
      { key: 7, value: 'text', headers: { trace: 't1', none: null }, partition: 1 },
      { key: Uint8Array.of(255), value: Uint8Array.of(0, 200), partition: 1 },
      { value: { id: 1 }, partition: 1 },
      { key: 'gone', value: null, partition: 1 },
    ];
    const { records, writes } = await written({ count: 4, record: (n) => made[n] });
    expect(records).toMatchObject([
      { key: '7', value: 'text', headers: { trace: 't1', none: null } },
      { keyBytes: Uint8Array.of(255), valueBytes: Uint8Array.of(0, 200) },
      { key: null, value: '{"id":1}' },
      { key: 'gone', value: null },
    ]);
    expect(new Set(writes.map(({ partition }) => partition))).toEqual(new Set(['orders-1']));
  });

  it('has the mean rate, and seeded randomness', async () => {
    const load = { perSecond: 100, record: (_, { random }) => ({ value: String(random()) }) };
    const [one, again] = [await written(load), await written(load)];
    expect(one.records.length).toBeGreaterThan(650);
    expect(one.records.length).toBeLessThan(850);
    expect(again.records).toEqual(one.records);
  });

  it('generates skewed keys, and reports the load per partition', async () => {
    const record = (n, { key }) => ({ value: key, ...(n === 0 ? { key: 'own' } : {}) });
    const keys = { count: 1_000, skew: 2 };
    const { records, result } = await written({ perSecond: 100, count: 500, keys, record });
    const generated = records.filter(({ key }) => key !== 'own');
    expect(generated).toHaveLength(499);
    expect(generated.every(({ key, value }) => key === value)).toBe(true);
    const hot = generated.filter(({ key }) => key === '0').length;
    expect(hot / 500).toBeCloseTo(0.61, 1);
    const load = result.partitionLoad.find(({ topic }) => topic === 'orders');
    expect([load.skewed, load.records.reduce((a, b) => a + b)]).toEqual([true, 500]);
    expect(Math.max(...load.records)).toBeGreaterThanOrEqual(hot);
  });

  const lines = ['{"key":"a","value":{"id":1},"partition":0}', '', '{"id":2,"value":"é"}'];
  it.each([
    ['LF', lines.join('\n')],
    ['CRLF and a byte order mark', `\ufeff${lines.join('\r\n')}\r\n`],
    ['UTF-16', Buffer.from(`\ufeff${lines.join('\r\n')}`, 'utf16le')],
  ])('reads a JSON Lines file with %s', async (_, content) => {
    const { records } = await written({ file: fileOf(content) });
    expect(records).toMatchObject([
      { key: 'a', value: '{"id":1}' },
      { key: null, value: lines[2] },
    ]);
  });

  it('warns if the trial is too short for the file', async () => {
    const { result } = await written({ file: fileOf('1\n'.repeat(500)) });
    expect(result.warnings).toMatchObject([{ rule: 'load-not-sent' }]);
  });

  it.each([
    [(n) => ({ value: n === 3 ? n.x.y : 'v' }), /^load.0.record threw TypeError.* for n = 3/],
    [() => {}, /^load.0.record returned nothing for n = 0/],
    [() => 'text', /expected \{ value \}/],
    [() => ({ value: 'v', partition: 9 }), /record 0 for orders was not written/],
    [() => ({ value: String(Math.random()) }), /Math\.random/],
  ])('makes the trial inconclusive if a record cannot be written (%#)', async (record, reason) => {
    expect((await written({ record })).result).toMatchObject({
      verdict: 'inconclusive',
      reason: expect.stringMatching(reason),
    });
  });

  it.each([
    [{ topic: 'other', record: () => ({}) }, 'load.0.topic: "other" is not one of the topics'],
    [{}, 'load.0: give either record or file'],
    [{ file: fileOf('{}\n{oops}') }, 'load.0.file: line 2:'],
    [{ file: fileOf(' \n') }, 'the file has no records'],
    [{ file: fileOf(Buffer.from('"é"', 'latin1')) }, 'not valid UTF-8'],
    [{ file: folder }, 'is not a file'],
    [{ perSecond: 10_000, record: () => ({}) }, 'lower perSecond'],
  ])('rejects wrong input (%#)', (load, message) => {
    expect(() => scenario({ ...base, load: [{ topic: 'orders', ...load }] })).toThrow(message);
  });

  it('turns the built-in workload off unless it is asked for', () => {
    expect(scenario(base).workload).toMatchObject({ producers: 0, consumers: 0 });
    expect(scenario({ ...base, workload: { producers: 1 } }).workload.producers).toBe(1);
  });
});
