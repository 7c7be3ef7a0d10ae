import { describe, expect, it } from 'vitest';
import type { TraceRecord } from '../../src/harness/trace/record.ts';
import { Walk, walkHelp } from '../../src/report/walk.ts';

const trace = ['starts', 'reads', 'crashes', 'starts again'].map(
  (message, at): TraceRecord => ({
    ...{ event: at + 1, atUs: (at + 1) * 1_000_000, machine: 'b1' },
    ...{ is: 'log', level: 'info', message },
  }),
);

describe('a walk through a trace', () => {
  it('goes on and back, to a moment and to a text, and asks what the cluster is there', () => {
    const walk = new Walk(trace, 1_500_000);
    const seen = ['', 'b', '2', 't 1', '/AGAIN', '', '/again', 'b 9', 'b', 'what?', 'q'];
    const said = seen.map((line) => walk.go(line)?.replaceAll(/^.*info: /gm, '') ?? null);
    expect(said).toEqual([
      'reads\n',
      'starts\n',
      'reads\ncrashes\n',
      'starts\n',
      'starts again\n',
      'end of the trace\n',
      'no later event contains "again"\n',
      'starts\n',
      'start of the trace\n',
      walkHelp,
      null,
    ]);
    expect(walk.go('s')).toContain('the cluster at t=1.000 s');
  });
});
