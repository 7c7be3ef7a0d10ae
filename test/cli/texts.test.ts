import { afterEach, describe, expect, it, vi } from 'vitest';
import { progressLine } from '../../src/sweep/progress.ts';
import { reproduceCommand } from '../../src/sweep/results/reproduce.ts';
import { commandWords, runtime } from '../../src/sweep/self.ts';
import { passed } from '../report/records.ts';

describe('progress', () => {
  afterEach(() => {
    vi.restoreAllMocks();
  });

  const speed = 'N runs/s, N virtual hours/min';

  function saidFor(runs: number, isTerminal: boolean): string {
    let said = '';
    vi.spyOn(process.stderr, 'write').mockImplementation((text) => {
      said += String(text);
      return true;
    });
    const now = vi.spyOn(performance, 'now').mockReturnValue(0);
    const before = process.stderr.isTTY;
    process.stderr.isTTY = isTerminal;
    const progress = progressLine({ runs, wallMs: Number.POSITIVE_INFINITY });
    for (let i = 0; i < runs; i++) {
      now.mockReturnValue(i * 1000);
      progress.clear();
      progress.add(passed, 0);
    }
    process.stderr.isTTY = before;
    return said.replace(/\d+\.\d/g, 'N').replace(/, N s left/g, '');
  }

  it('is one line that is written again, on a terminal', () => {
    expect(saidFor(2, true)).toBe(
      `0/2 runs${['1/2', '2/2']
        .map((done) => `\r\u001b[K\r\u001b[K${done} runs, 0 failed, ${speed}`)
        .join('')}`,
    );
  });

  it('is a few lines in a log, however many the runs', () => {
    expect(saidFor(95, false).match(/^\d+/gm)).toEqual(['1', '16', '46']);
  });
});

describe('the command that reproduces a run', () => {
  const command = commandWords[runtime].join(' ');

  it('is that of the runtime, as one types it in a checkout', () => {
    expect(commandWords).toEqual({
      node: ['npx', 'ordeal'],
      deno: ['deno', 'task', 'ordeal'],
      bun: ['bun', 'run', 'ordeal'],
    });
  });

  it('can be pasted into a shell', () => {
    expect(reproduceCommand('chaos', '7', 'reports/chaos/7/plan.json', null)).toBe(
      `${command} replay chaos --seed 7 --plan reports/chaos/7/plan.json`,
    );
    expect(reproduceCommand("it's mine.ts", '7', '/a b/plan.json', '/a b')).toBe(
      `${command} replay 'it'"'"'s mine.ts' --seed 7 --plan '/a b/plan.json' --output-dir '/a b'`,
    );
    expect(reproduceCommand('chaos', '7', null, null)).toBe(`${command} replay chaos --seed 7`);
  });
});
