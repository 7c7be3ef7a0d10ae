import { actions } from '../../../src/kafka-suite/explore/point.ts';
import { glossary, page } from './markdown.ts';

export const explorePage = (): string =>
  page(
    'Fault points',
    'A fault point is a line of a service with one effect: a produce, an offset commit, a transaction call, a SQL statement or commit, a Redis command, an HTTP/1.1 request or response, or a file write or sync. [`ordeal explore`](../guides/search.md#explore-your-code) finds the points and injects faults there.',
    'A plan names a point by its file, the text of its line and its operation, such as `INSERT outbox`. It survives edits to other lines. If none of its points is reached, the trial is inconclusive. A request that a library sends on its own belongs to the line that started the library, or to no line.',
    '## Faults',
    glossary('action', [
      ...Object.entries(actions).map(([name, { description }]) => [name, description]),
      [
        'server-fault',
        'An ordinary fault. At a produce, up to three brokers are isolated in turn, each until another leader is elected. At a SQL write, the database loses power.',
      ],
    ]),
    'Files get only the two crashes and `fatal-error`. An `http-response` gets the two crashes, `lost-response` and `sigterm`. In an [`at-point` fault](faults.md), `hit` selects the visit and `forMs` sets how long the action lasts. With `follows`, visits count only after the previous `at-point` fault has acted. A fault that still waits excuses nothing.',
    '## Order of trials',
    [
      "1. One trial without faults finds the points. The scenario's own `faults` are not used.",
      '2. Each short fault runs at all writing points in turn, in one trial. This finds most failures early.',
      '3. Each fault runs alone at each point. A point that only a fault reaches, as in start-up, shutdown or error handling, gets its faults after that fault.',
      '4. Pairs of faults that held run until the budget ends, as do single faults at later visits.',
    ].join('\n'),
    'The trials do not depend on the number of workers. One trial tries one visit, so a bug that needs a particular record can require another `--seed`. Lines that run only at the very first start are not reached.',
    '## Results',
    'The exit code is 1 after a failure, muted or not. It is 2 if a trial was inconclusive or the budget ended before step 4. `reports/<scenario>/explore/` has `index.html` with the annotated source, `explore.json` (format version 1), and a folder with the plan of each failing trial.',
    '`--queue` uses the same workers as `run`. With `--shard i/n`, the folder is `explore-<i>`. Pass the `explore.json` of every shard to `--merge`. A missing shard, or one with other code, makes the merge inconclusive.',
  );
