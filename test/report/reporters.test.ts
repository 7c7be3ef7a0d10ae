import { describe, expect, it } from 'vitest';
import { ctrfReporter } from '../../src/report/ctrf.ts';
import { dotReporter } from '../../src/report/dot.ts';
import { githubReporter } from '../../src/report/github.ts';
import { jsonReporter } from '../../src/report/json.ts';
import { junitReporter } from '../../src/report/junit.ts';
import { summaryReporter } from '../../src/report/summary.ts';
import { terminalReporter } from '../../src/report/terminal.ts';
import { faultEffectInWords, violationInWords } from '../../src/report/text/words.ts';
import {
  beyond,
  difference,
  distinct,
  end,
  failed,
  passed,
  reproduce,
  start,
  undecided,
} from './records.ts';

/** The lines of a text that ends with its last one. */
function linesOf(text: string): string[] {
  expect(text.endsWith('\n')).toBe(true);
  return text.slice(0, -1).split('\n');
}

describe('the default reporter', () => {
  const reporter = terminalReporter({ verbose: false, reproduce });

  it('begins with what runs where', () => {
    expect(reporter.begin(start)).toBe(
      'ordeal 1.2.3 @ abc1234 on node 20.0.0: 3 scenarios, 4 runs\n',
    );
  });

  it('passes over what passed', () => {
    expect(reporter.record(passed, null)).toBe('');
    expect(reporter.record(beyond, null)).toBe('');
  });

  it('tells a failure by property, sentence, timeline and command', () => {
    expect(linesOf(reporter.record(failed, null))).toEqual([
      '',
      '✗ lost-write  chaos  seed 7  (t=6.500 s)',
      '  an acknowledged value was never read, although later offsets were:',
      '  offset 3 of 100% "<x>" & more was acknowledged (acks=all) for value 9, which was never read',
      '    t=3.900 s  p1 sent value 9, acknowledged at t=3.950 s as 100% "<x>" & more offset 3',
      '    t=4.000 s  crash leader of orders-0 (b2): killed the process, reset 9 connections',
      '    t=6.500 s  consumer 2 read value 11 at 100% "<x>" & more offset 3',
      '    also violated as a consequence: unseen',
      '    and 1 more, for example: offset 4 of orders-0 was acknowledged (acks=all) for value 10, which was never read',
      '  seen by: clients',
      '  plan: 2 faults, 1 took effect   digest a0a1a2a3a4a5a6a7',
      '  reproduce: again chaos 7',
    ]);
  });

  it('tells what hit while a record was on its way', () => {
    const { violations, ...rest } = failed;
    const [{ evidence, ...lost }] = violations as [(typeof violations)[0]];
    const late = { ...evidence[0]!, completedUs: 9_000_000 } as (typeof evidence)[0];
    const slow = { ...rest, violations: [{ ...lost, evidence: [late] }] };
    expect(reporter.record(slow, null)).toContain('t=4.000 s  crash leader of orders-0');
  });

  it('has one line for what failed as an earlier seed did', () => {
    expect(reporter.record(failed, '3')).toBe(
      '✗ chaos  seed 7  same failure as seed 3: again chaos 7\n',
    );
  });

  it('tells why a run is inconclusive', () => {
    expect(linesOf(reporter.record(undecided, null))).toEqual([
      '',
      '? steady  seed 2',
      '  nothing was acknowledged',
      '  plan: 0 faults, 0 took effect   digest 00112233445566ff',
      '  reproduce: again steady 2',
    ]);
  });

  it('ends with a table and where the results lie', () => {
    expect(linesOf(reporter.end(end))).toEqual([
      '',
      'scenario  seeds  verdict                                virtual time  wall time  speed-up  acknowledged  faults that took effect',
      '────────  ─────  ─────────────────────────────────────  ────────────  ─────────  ────────  ────────────  ───────────────────────',
      'steady        2  inconclusive 1 of 2                            3:01      0.5 s      362×         8 500                      0/0',
      'chaos         1  FAIL 1 of 1                                    2:00      1.0 s      120×         4 250                      1/2',
      'acks-one      1  pass (expected violation: lost-write)          2:00      1.0 s      120×         4 250                      1/2',
      '',
      '2 passed, 2 did not, in 1:01; results in reports',
    ]);
  });

  it('says why not all has run', () => {
    reporter.begin(start);
    const cut = reporter.end({ ...end, records: [passed], cut: 'interrupted' });
    expect(cut).toContain('\ninterrupted: 1 of 4 runs done; 1 passed, 0 did not, in 1:01;');
  });

  it('has a line for each distinct failure, and below it how to see it', () => {
    const known = { ...distinct, status: 'known', seeds: 1, story: null, records: null } as const;
    const told = reporter.end({ ...end, failures: [distinct, known] });
    expect(told).toContain('1 fault, 3 records: crash leader');
    expect(told).toContain('1 fault, not shrunk');
    expect(told).toContain('\n  again chaos 7 smallest\n');
  });

  it('names no commit outside a git repository', () => {
    expect(reporter.begin({ ...start, commit: 'unknown' })).not.toMatch(/@|unknown/);
    const failures = [{ ...distinct, since: 'unknown' }];
    expect(reporter.end({ ...end, failures })).not.toMatch(/since|unknown/);
  });

  it('ends with a known failure once', () => {
    const replayed = [{ ...distinct, outcome: 'still fails', muted: null }];
    for (const failures of [[], [distinct]])
      expect(reporter.end({ ...end, failures, replayed }).split(distinct.id)).toHaveLength(2);
  });

  it('shortens a log in the example of an excuse', () => {
    const warnings = [{ kind: 'excused', rule: 'exit', count: 1, message: 'x'.repeat(900) }];
    expect(reporter.end({ ...end, records: [{ ...passed, warnings }] })).toMatch(/: x{200}…$/m);
  });

  it('tells which known failures are left', () => {
    const one = { id: 'x-1', scenario: 'chaos', property: 'x', muted: null, reproduce: 'again' };
    const known = [
      { ...one, outcome: 'still fails' },
      { ...one, outcome: 'fixed' },
      { ...one, outcome: 'still fails', muted: 'ticket 7' },
    ] as const;
    expect(linesOf(reporter.replayed!(known))).toEqual([
      'replayed known failures:',
      '  still fails  x-1  chaos: again',
      '  fixed  x-1  chaos',
      '  still fails  x-1  chaos (muted: ticket 7)',
    ]);
  });

  it('names kinds of fault that never did anything', () => {
    expect(reporter.end({ ...end, idle: ['clog'] })).toContain(
      '? no clog fault took effect in any trial\n',
    );
  });

  it('says that nothing differed, or what did', () => {
    expect(reporter.end({ ...end, differences: [] })).toContain(
      'each seed ran twice: 0 differences\n',
    );
    expect(reporter.end({ ...end, differences: [difference] })).toContain(
      '✗ not deterministic: steady seed 1: event 5 differs, it does\neach seed ran twice: 1 difference\n',
    );
  });

  it('has a line for each run when it is verbose', () => {
    const verbose = terminalReporter({ verbose: true, reproduce });
    expect(verbose.record(passed, null)).toBe('✓ steady  seed 1  00112233445566ff  0.3 s\n');
    expect(verbose.record(beyond, null)).toBe(
      '✓ acks-one  seed 7  a0a1a2a3a4a5a6a7  1.0 s, expected violation: lost-write\n',
    );
  });
});

describe('the JSON reporter', () => {
  function documentOf(differences: typeof end.differences): unknown {
    const reporter = jsonReporter(reproduce);
    expect(reporter.begin(start)).toBe('');
    expect(reporter.record(failed, null)).toBe('');
    return JSON.parse(reporter.end({ ...end, records: [failed, undecided], differences }));
  }

  it('writes one document of runs, with a reason where there is one', () => {
    const { reason: _, ...run } = failed;
    expect(documentOf(null)).toEqual({
      checked: { exercised: {}, anomalies: [] },
      version: '1.2.3',
      formatVersion: 4,
      commit: 'abc1234',
      runtime: 'node 20.0.0',
      cut: null,
      outcome: 'fail',
      problems: [],
      failures: [],
      replayed: [],
      idle: [],
      runs: [
        {
          ...run,
          next: { reproduce: 'again chaos 7', shrink: 'again chaos 7' },
          faults: run.faults.map((fault) => ({
            ...fault,
            effect: faultEffectInWords(fault).replace('no effect:', 'none:'),
            targetText: expect.stringContaining(fault.target),
          })),
          violations: run.violations.map((one) => ({
            ...one,
            message: violationInWords(one),
            evidenceText: expect.any(Array),
          })),
        },
        {
          ...undecided,
          reason: 'nothing was acknowledged',
          next: { reproduce: 'again steady 2' },
        },
      ],
    });
  });

  it('adds the differences where there may be some', () => {
    expect(documentOf([difference])).toMatchObject({ differences: [difference] });
  });
});

describe('the dot reporter', () => {
  it('has a sign for each run, and the table at the end', () => {
    const reporter = dotReporter(reproduce);
    expect(end.records.map((record) => reporter.record(record, null)).join('')).toBe('·?✗·');
    expect(reporter.end(end)).toMatch(/nothing was acknowledged.*FAIL 1 of 1/s);
  });
});

describe('the CTRF reporter', () => {
  it('writes a test for each run, with message and trace where it did not pass', () => {
    const reporter = ctrfReporter(reproduce);
    reporter.begin(start);
    const { reportFormat, results } = JSON.parse(reporter.end(end));
    expect(reportFormat).toBe('CTRF');
    expect(results.summary).toMatchObject({ tests: 4, passed: 2, failed: 2, other: 0 });
    expect(results.summary.stop - results.summary.start).toBe(61_000);
    expect(results.tests[2]).toMatchObject({ name: 'chaos seed 7', status: 'failed' });
    expect(results.tests[2].message).toMatch(/^lost-write: offset 3/);
    expect(results.tests[2].trace).toMatch(/reproduce: again chaos 7$/);
  });
});

describe('the summary of a workflow', () => {
  it('is Markdown with a row for each scenario and each distinct failure', () => {
    const text = summaryReporter().end({ ...end, failures: [distinct] });
    expect(text).toMatch(/^### Ordeal: 2 of 4 runs passed, in 1:01$/m);
    expect(text).toContain('| new: lost-write | 12 | crash leader | `again chaos 7 smallest` |');
    expect(text).toMatch(/^\| chaos \| 1 \| FAIL 1 of 1 \|/m);
  });
});

describe('the JUnit reporter', () => {
  it('writes a case for each run', () => {
    expect(linesOf(junitReporter(reproduce).end(end))).toEqual([
      '<?xml version="1.0" encoding="UTF-8"?>',
      '<testsuite name="ordeal" tests="4" failures="1" errors="1" skipped="0" time="61.000">',
      '  <testcase classname="steady" name="seed 1" time="0.250"/>',
      '  <testcase classname="steady" name="seed 2" time="0.250">',
      '    <error message="nothing was acknowledged">nothing was acknowledged&#10;reproduce: again steady 2</error>',
      '  </testcase>',
      '  <testcase classname="chaos" name="seed 7" time="1.000">',
      '    <failure message="lost-write: offset 3 of 100% &quot;&lt;x&gt;&quot; &amp; more was acknowledged (acks=all) for value 9, which was never read">lost-write: offset 3 of 100% &quot;&lt;x&gt;&quot; &amp; more was acknowledged (acks=all) for value 9, which was never read&#10;t=3.900 s  p1 sent value 9, acknowledged at t=3.950 s as 100% &quot;&lt;x&gt;&quot; &amp; more offset 3&#10;t=6.500 s  consumer 2 read value 11 at 100% &quot;&lt;x&gt;&quot; &amp; more offset 3&#10;lost-write: offset 4 of orders-0 was acknowledged (acks=all) for value 10, which was never read&#10;reproduce: again chaos 7</failure>',
      '  </testcase>',
      '  <testcase classname="acks-one" name="seed 7" time="1.000"/>',
      '</testsuite>',
    ]);
  });

  it('counts a run that is not the same twice as a failure', () => {
    const xml = junitReporter(reproduce).end({
      ...end,
      records: [passed],
      differences: [difference],
    });
    expect(xml).toContain('tests="1" failures="1" errors="0" skipped="0"');
    expect(xml).toContain('<failure message="not deterministic: event 5 differs, it does">');
  });

  it('replaces what XML cannot hold', () => {
    const odd = { ...undecided, reason: 'a\u0000b\nc' };
    expect(junitReporter(reproduce).end({ ...end, records: [odd] })).toContain(
      'message="a\ufffdb&#10;c"',
    );
  });
});

describe('the GitHub reporter', () => {
  const reporter = githubReporter(reproduce);

  it('annotates each property that broke, escaped as a workflow command wants it', () => {
    expect(linesOf(reporter.record(failed, null))).toEqual([
      '::error title=lost-write (chaos%2C seed 7)::offset 3 of 100%25 "<x>" & more was acknowledged (acks=all) for value 9, which was never read%0At=3.900 s  p1 sent value 9, acknowledged at t=3.950 s as 100%25 "<x>" & more offset 3%0At=6.500 s  consumer 2 read value 11 at 100%25 "<x>" & more offset 3%0Areproduce: again chaos 7',
    ]);
  });

  it('annotates what could not be checked and what differed, and nothing else', () => {
    expect(reporter.record(failed, '3')).toBe('');
    expect(reporter.record(passed, null)).toBe('');
    expect(reporter.record(undecided, null)).toBe(
      '::error title=inconclusive (steady%2C seed 2)::nothing was acknowledged%0Areproduce: again steady 2\n',
    );
    expect(reporter.end({ ...end, differences: [difference] })).toBe(
      '::error title=not deterministic (steady%2C seed 1)::event 5 differs, it does\n',
    );
    expect(reporter.end(end)).toBe('');
  });
});
