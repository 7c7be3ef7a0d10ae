import { describe, expect, it } from 'vitest';
import { idleIn, processorSecondsOf } from '../../../src/sweep/workers/idleness.ts';

describe('a second without progress', () => {
  it('counts whole for a worker that says so, and for one that works without an end', () => {
    expect(idleIn(false, 0)).toBe(1);
    expect(idleIn(true, 1.4)).toBe(1);
    expect(idleIn(true, null)).toBe(1);
  });

  it('counts as little as the processor that a silent worker had of it, but counts', () => {
    expect(idleIn(true, 0.3)).toBe(0.3);
    expect(idleIn(true, 0)).toBe(0.1);
  });

  it('is measured where the system tells what a process had', () => {
    const had = processorSecondsOf(process.pid);
    if (process.platform !== 'linux') expect(had).toBeNull();
    else expect(had).toBeGreaterThan(0.1);
  });
});
