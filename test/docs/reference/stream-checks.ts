/** The reference of `aggregate()` and `join()`. */
export const streamChecks: string = `## Checking aggregates and joins

\`aggregate()\` and \`join()\` from \`ordeal\` go in a scenario's \`expect\`. They compute the results from the committed inputs and compare them with the committed outputs, so they work with any processor. A trial waits up to \`catchUpWithinMs\` for the results. It is inconclusive if no result was compared or a callback throws.

Callbacks get the same records as those of \`flow()\`. Records without a key, and tombstones in a stream, are skipped. Both checks have these fields:

| field | meaning |
|---|---|
| \`to\` | The topic of the results. |
| \`delivery\` | \`exactly-once\`: results are exact. \`at-least-once\` (default): an input may count once more for each redelivery. |
| \`result\` | Reads an output as \`{ key, value, start, end }\`, or skips it with null. By default the value is JSON, and a windowed key is the JSON of \`{ key, start, end }\`. |
| \`name\` | The name in reports. |

### aggregate

| field | meaning |
|---|---|
| \`from\` | A topic or a list of topics. |
| \`compute\` | \`'count'\`, \`{ sum: (record) => n }\`, \`{ average: (record) => n }\`, or a fold over JSON data: \`{ initial: () => state, add: (state, record) => state }\`. |
| \`key\` | Returns the key to group by. Set it only if the processor changes the key. |
| \`filter\` | Returns false for an input to skip. |
| \`time\` | Returns the event time in milliseconds, from the record's content. Windows need it. |
| \`window\` | Tumbling: \`{ sizeMs, graceMs }\`. Hopping: add \`advanceMs\`. Session: \`{ gapMs, graceMs }\`. |
| \`emit\` | \`on-update\` (default): only the last output of each key and window is checked, and merged sessions need tombstones. \`on-close\`: a closed window has one output, and an open one has none. |

A violation of \`aggregate-result\` shows the key, the window, both values, and the records that explain the difference if they were counted twice or never. A count does not identify its records, so the check may only list candidates.

### join

| field | meaning |
|---|---|
| \`left\`, \`right\` | \`{ table: topic }\`, or \`{ stream: topic }\` with an optional \`key\`, \`time\` and \`filter\`. A stream that joins a table is on the left. |
| \`type\` | \`inner\` (default), \`left\` or \`outer\`. A stream and a table have no outer join. |
| \`window\` | For two streams: \`{ withinMs, graceMs }\`. A record without a match is due when its window closes. |
| \`value\` | \`(left, right) => value\` gives the expected output. A side without a match is null. |

With a stream, every output is checked. With two tables, the last output of each key is. The property is \`join-result\`.

### Results that depend on order

Stream time is the highest event time that a task has processed, and it must survive a restart. A task reads the partitions with one number. With \`key\`, any two keys may share a task. A record counts as consumed once its offset is committed after its last delivery. The result's \`warnings\` count these cases:

| rule | what is accepted |
|---|---|
| \`possibly-late\` | A record is left out of a window that another record can have closed first. |
| \`window-possibly-open\` | A final result is missing, and the records that close its window may have gone to other tasks. |
| \`table-update-race\` | A stream record joins any version from the last one consumed before it was written to the last one written before it was consumed. Under exactly-once, the next record of its key and partition sees no older one. |
| \`partitions-interleaved\` | A fold has the value of another interleaving of the partitions. |
| \`recounted-at-least-once\` | An aggregate includes redelivered records more than once. |
| \`duplicate-at-least-once\` | A redelivered record is joined again, or a final result is repeated. |

### Limits

- Each window and each pair is judged on its own. The check does not verify that one order
  explains them all.
- In a join of two streams, a late record may be joined or dropped. A record next to a closed
  session may extend it or start a new one.
- Under at-least-once, a sum or average is checked only against its lowest and highest possible
  value if a repartition topic was redelivered, or if there are too many combinations. The keys of
  that topic must be the group keys as text or JSON.
- Any other search with too many orders makes the trial inconclusive.
`;
