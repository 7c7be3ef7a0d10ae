import { describe, expect, it } from 'vitest';
import type { Anomalies } from '../../src/harness/check/ledger.ts';
import { lossNote } from '../../src/report/anomalies.ts';
import type { Blob } from '../../src/report/blob.ts';
import { checkedOf } from '../../src/report/checked.ts';
import { checkedSection } from '../../src/report/html/checked.ts';
import { jsonReporter } from '../../src/report/json.ts';
import { merged } from '../../src/report/merge.ts';
import { resultsSchema } from '../../src/report/results-schema.ts';
import { summaryReporter } from '../../src/report/summary.ts';
import { terminalReporter } from '../../src/report/terminal.ts';
import { countsBatch, countsOf, shortener, withAllCounts } from '../../src/sweep/run/brief.ts';
import type { TrialResponse } from '../../src/sweep/trial/request.ts';
import type { RunRecord } from '../../src/trial/run/result.ts';
import { end, passed, reproduce, start } from './records.ts';

const anomaly = (property: string, rule: string, count: number): Anomalies => ({
  ...{ property, rule, count, kind: rule.includes('=') ? 'allowed' : 'excused' },
  first: { at: 1, about: {}, message: 'it <happened>' },
});

const run = (seed: number): RunRecord => ({
  ...passed,
  seed: String(seed),
  exercised: {
    'lost-write': { times: 9, guaranteed: 0 },
    'responds-in-current-epoch': { times: 3, guaranteed: 3 },
  },
  anomalies: [
    anomaly('acked-not-lost', 'acks=1', 5),
    anomaly('lost-write', 'acks=1', 4),
    anomaly('unseen', 'acks=1', 2),
    anomaly('responds-at-timeout', 'process-held-up', 7),
  ],
});

const ended = (records: RunRecord[]) => ({ ...end, records });
const terminal = terminalReporter({ verbose: false, reproduce });

describe('allowed and excused anomalies', () => {
  it('count a lost write once, whichever checks saw it', () => {
    expect(lossNote([run(1), run(2)])).toBe('12 acknowledged writes lost, allowed by acks=1');
    expect(lossNote([passed])).toBeNull();
    expect(summaryReporter().end(ended([run(1)]))).toContain(
      '| pass (6 acknowledged writes lost, allowed by acks=1) |',
    );
  });

  it('take one line in the verbose output, and none for the cluster of a service', () => {
    const verbose = terminalReporter({ verbose: true, reproduce });
    expect(verbose.end(ended([run(1)]))).toContain(
      '\nanomalies: 7 excused (process-held-up); --coverage lists them\n',
    );
    expect(verbose.end(ended([{ ...run(1), processes: [] }]))).not.toContain('anomalies');
  });

  it('are listed with their reasons by --coverage', () => {
    const reached = [{ name: 'responds-in-current-epoch', times: 3, trials: 1 }];
    const risk = {
      sort: 'risk',
      title: 'properties exercised',
      shows: 'all',
      reached,
      missing: [],
      excused: [],
    } as const;
    const text = terminal.end({ ...ended([run(1)]), coverage: { trials: 1, sorts: [risk] } });
    expect(text).toMatch(/\nlost-write +9 +0 +0\nresponds-in-current-epoch +3 +3 +1\n/);
    expect(text).toMatch(/responds-at-timeout +excused: process-held-up +7 +1 +steady 1/);
    expect(text).toContain("  process-held-up: The node's process was paused");
  });

  it('are on the page, except for results of earlier releases', () => {
    const { text } = checkedSection(checkedOf(ended([run(1)])))!;
    expect(text).toContain('<code>process-held-up</code> The node&#39;s process was paused');
    expect(text).toContain('steady seed 1: it &lt;happened&gt;');
    expect(checkedSection(checkedOf(ended([passed])))).toBeNull();
  });

  it('match the schema of the results', () => {
    const reporter = jsonReporter(reproduce);
    reporter.begin(start);
    const failedChecks = [{ check: 'own', properties: ['p'], error: 'it threw' }];
    const { runs, checked } = resultsSchema.parse(
      JSON.parse(reporter.end(ended([{ ...run(1), failedChecks }]))),
    );
    expect(runs[0]).toMatchObject({ anomalies: run(1).anomalies, failedChecks });
    expect(checked).toEqual(checkedOf(ended([run(1)])));
  });

  it('have the same sum after a merge, also with a blob that has no sum', () => {
    const shortened = {
      ...ended([{ ...passed, seed: '10' }]),
      checked: checkedOf(ended([run(10)])),
    };
    const blobs = [shortened, ended([run(9)])].map((one) => ({ start, end: one }) as Blob);
    const { checked } = merged(
      blobs,
      (records) => [...records],
      () => [],
    ).end;
    expect(checked).toEqual(checkedOf(ended([run(9), run(10)])));
    expect(checked!.anomalies[0]).toMatchObject({ count: 10, trials: 2, seed: '9' });
  });

  it('leave the records of a long sweep, and have the same sum when it resumes', () => {
    const records = Array.from({ length: countsBatch + 5 }, (_, seed) => run(seed));
    const shorten = shortener(12);
    const journal = records.map((record) => shorten({ record } as TrialResponse));
    expect(journal.filter(({ record }) => record.exercised !== undefined)).toHaveLength(2);
    expect(lossNote(journal.map(({ record }) => record))).toBe(lossNote(records));
    const resumed = withAllCounts(JSON.parse(JSON.stringify(journal)));
    expect(resumed).toHaveLength(countsBatch + 2);
    expect(countsOf(resumed).total).toEqual(checkedOf(ended(records.slice(0, resumed.length))));
  });
});
