import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { InvalidInputError, type Plan, readPlan } from 'ordeal';
import { cluster } from 'ordeal/cluster';
import { afterAll, describe, expect, it } from 'vitest';

const saved = new URL(
  '../fixtures/released/2ca8315d/results/slow-heal/1/plan.json',
  import.meta.url,
);
const text = readFileSync(saved, 'utf8');
const folder = mkdtempSync(join(tmpdir(), 'ordeal-plans-'));
afterAll(() => rmSync(folder, { recursive: true }));

function read(content: string | Buffer): Plan {
  writeFileSync(join(folder, 'plan.json'), content);
  return readPlan(join(folder, 'plan.json'));
}

describe('a hand-edited plan', () => {
  it.each<[string, string | Buffer]>([
    ['a byte order mark', `\ufeff${text}`],
    ['UTF-16LE', Buffer.from(`\ufeff${text}`, 'utf16le')],
    ['UTF-16BE', Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
    ['UTF-16 without a mark', Buffer.from(text, 'utf16le')],
    ['CRLF', text.replaceAll('\n', '\r\n')],
    ['comments', `// why\n${text.replace('"faults"', '/* "x": 1, */ "faults"')}// end`],
    ['trailing commas', text.replaceAll(/(\n +[}\]])/g, ',$1')],
    ['blank lines', `\n${text.replaceAll('\n', '\n\n')}`],
  ])('is read with %s', (_, content) => {
    expect(read(content)).toEqual(readPlan(saved));
  });

  it.each([
    ['"seed": "1",', '"seed": "1"', /line 4, column 3, at .*workload.*: a comma is missing/],
    ['"seed"', "'seed'", /line 3, column 3, .*straight double quotes/],
    ['"seed": "1",', '"seed": "1", "seed": "2",', /line 3, .*given twice/],
    ['"seed"', '/* "seed"', /line 3, .*a comment is not closed/],
    [/}\n$/, '', /at the end of the file: a closing } is missing/],
    ['"producers": 1', '"producers": "one"', /workload\.producers: .*"one" \(line 5\)/],
    ['"consumers"', '"consumer"', /"consumer".* \(line 6\)/],
    [/^/, '['.repeat(100_000), /line 1, column 65, .*nested too deeply/],
    [/.*/s, '\n', /the file is empty/],
  ])('is rejected with line and cause: %s', (from, to, message) => {
    expect(() => read(text.replace(from, to))).toThrow(message);
    expect(() => read(text.replace(from, to).replaceAll('\n', '\r\n'))).toThrow(message);
    expect(() => read(text.replace(from, to))).toThrow(InvalidInputError);
  });
});

it('is read by the control API, unless its format is newer', async () => {
  const running = await cluster({ brokers: 1, control: 0 });
  const post = (body: string) => fetch(`${running.control}/plans`, { method: 'POST', body });
  const faults = '"faults": [{ "kind": "pause", "target": "b1", "atMs": 60000, "durationMs": 1 },]';
  try {
    expect((await post(`\ufeff{ // later\r\n"version": 3, ${faults} }`)).status).toBe(200);
    const newer = await post(`{ "version": 9, ${faults} }`);
    expect([newer.status, await newer.text()]).toEqual([400, expect.stringContaining('upgrade')]);
  } finally {
    await running.close();
  }
});
