import { traceSorts, traceVersion } from '../../../src/harness/trace/record.ts';
import { resultsSchema } from '../../../src/report/results-schema.ts';
import type { reporterNames } from '../../../src/sweep/results/reporter-names.ts';
import { fieldsOf } from './fields.ts';
import { code, glossary, page, table } from './markdown.ts';

const reporters: Readonly<Record<(typeof reporterNames)[number], string>> = {
  default: 'Each failure as it happens, and a table at the end.',
  verbose: 'Like `default`, plus a line for each passing trial.',
  dot: 'One character per trial.',
  json: 'The [results document](#results).',
  junit:
    'JUnit XML with one test case per seed and per problem of the sweep. An inconclusive trial is an `error`, and a muted failure is `skipped`.',
  ctrf: 'Common Test Report Format JSON. An inconclusive trial is `failed`, with `rawStatus` `error`.',
  github: 'Annotations and a job summary. Enabled automatically in GitHub Actions.',
  html: 'A summary page, and a page for each failure.',
  blob: 'The results of one shard, for `ordeal report --merge`. Default file: `reports/latest/blob.json`.',
};

export const formatsPage = (): string =>
  page(
    'Files and formats',
    '## The output directory',
    'Files are written under a temporary name and then renamed. Only one run at a time can use a directory.',
    glossary('path under `reports/`', [
      [
        '<scenario>/<seed>/plan.json',
        'The plan: faults, workload and delay points. Times are milliseconds from the start of chaos. Edit it and pass it to `--plan`; comments and trailing commas are allowed. `ordealVersion` and `digest` identify the recorded run.',
      ],
      [
        '<scenario>/<seed>/result.json',
        'The verdict, the violations and the effect of each fault. After a replay, `recorded.matches` says whether it repeated the recorded run.',
      ],
      [
        '<scenario>/<seed>/history.jsonl.gz',
        'A header line, then every client operation with its outcome.',
      ],
      ['<scenario>/<seed>/plan.min.json', 'The smallest plan that `shrink` found.'],
      [
        '<scenario>/<seed>/replay/',
        'The files of `replay`, including `trace.jsonl` and `report.html`.',
      ],
      ['<scenario>/<seed>/why/', 'The `report.html` and `explanation.json` of `explain`.'],
      ['<scenario>/<seed>/play/', 'The plan and result of a `play` session.'],
      ['<scenario>/explore/', 'The [results of `explore`](explore.md#results).'],
      ['<scenario>/hunt-<trial>/', 'The plan and result of a failure that `hunt` found.'],
      ['latest/results.json', 'The results document of the last sweep.'],
      ['latest/last-failed.json', 'The trials that `--last-failed` runs.'],
      ['latest/index.html', 'The summary page that `report` writes.'],
      [
        'store/',
        'Known failures, their smallest plans and mutes. Files are never modified, so two stores merge by copying.',
      ],
    ]),
    '## Reporters',
    'Repeat `--reporter name` or `--reporter name=file` to use several.',
    glossary('reporter', Object.entries(reporters)),
    '## Results',
    '[results.schema.json](../results.schema.json) is the JSON Schema. Later versions add fields and remove none.',
    table(
      ['field', 'values'],
      fieldsOf(resultsSchema, (name) => name.includes('.') || name === 'coverage').map(
        ({ name, type }) => [code(name), type],
      ),
    ),
    '## Traces',
    `A trace has one JSON value per line. The first is \`{"is":"trace","version":${traceVersion},"scenario":…,"seed":…}\`. Every other has \`event\` (its number), \`atUs\` (virtual microseconds), \`machine\` and \`is\`. New fields and kinds do not change the version. Tracing does not change the digest.`,
    glossary('`is`', Object.entries(traceSorts)),
    '## Exports',
    table(
      ['`ordeal trace --to`', 'input', 'for'],
      [
        [
          '`perfetto`',
          '`trace.jsonl`',
          '[Perfetto](https://ui.perfetto.dev), `chrome://tracing` and speedscope. Machines are processes, requests are slices, and high watermarks and lag are counters.',
        ],
        [
          '`shiviz`',
          '`trace.jsonl`',
          '[ShiViz](https://bestchai.bitbucket.io/shiviz), with the parser `(?<host>\\S*) (?<clock>{.*})\\n(?<event>.*)`. Select a few hundred events with `--from` and `--until`.',
        ],
        [
          '`json`, `edn`',
          '`history.jsonl.gz`',
          "Jepsen's Kafka checkers: one `send` or `poll` invocation or completion per line.",
        ],
      ],
    ),
  );
