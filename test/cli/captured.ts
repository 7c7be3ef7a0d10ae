import { vi } from 'vitest';
import { commandLine } from '../../src/cli/command-line.ts';
import type { Ended } from './scenario-folder.ts';

/** Carries out a command in this process, and gives its exit code and what it said. */
export const captured = (...words: string[]): Promise<Ended> => capturedAfter(0, words);

/** Commands count time from the start of the process, which here seems to be `ageMs` old. */
export async function capturedAfter(ageMs: number, words: readonly string[]): Promise<Ended> {
  const { now } = performance;
  const startMs = performance.now() - ageMs;
  performance.now = () => now.call(performance) - startMs;
  const said = { stdout: '', stderr: '' };
  const spies = (['stdout', 'stderr'] as const).map((name) =>
    vi.spyOn(process[name], 'write').mockImplementation((text) => {
      said[name] += String(text);
      return true;
    }),
  );
  try {
    const code = await commandLine(words);
    return { code, ...said };
  } finally {
    performance.now = now;
    for (const spy of spies) spy.mockRestore();
  }
}
