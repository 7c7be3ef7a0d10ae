import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { jsonReporter } from '../../src/report/json.ts';
import { resultsJsonSchema, resultsSchema } from '../../src/report/results-schema.ts';
import { difference, end, reproduce, start } from './records.ts';

const published = resolve(import.meta.dirname, '../../docs/results.schema.json');

describe('the schema of results', () => {
  it('is published as it is (write it anew by vitest -u)', async () => {
    await expect(`${JSON.stringify(resultsJsonSchema(), null, 2)}\n`).toMatchFileSnapshot(
      published,
    );
  });

  it('is that of what the JSON reporter writes', () => {
    const reporter = jsonReporter(reproduce);
    reporter.begin(start);
    const written = JSON.parse(reporter.end({ ...end, differences: [difference] }));
    expect(() => resultsSchema.parse(written)).not.toThrow();
    expect(() => resultsSchema.parse({ ...written, runs: [{}] })).toThrow();
  });

  it('has the recoveries of a run', () => {
    const reporter = jsonReporter(reproduce);
    reporter.begin(start);
    const recoveries = { count: 3, longestMs: 6_000 };
    const written = JSON.parse(
      reporter.end({ ...end, records: [{ ...end.records[0], recoveries }] }),
    );
    expect(resultsSchema.parse(written).runs[0].recoveries).toEqual(recoveries);
  });
});
