/** The operators of ordeal/streams, as a section of its reference page. */
export const streamOperators: string = `## Operators

Callbacks must be synchronous. An exception in an operator stops the application. A topology
that cannot run throws a \`TopologyError\` where it is defined.

| On | Operator | Result |
| --- | --- | --- |
| builder | \`stream(topic, { key, value, timestamp })\` | The records of a topic. \`timestamp(value, key)\` returns the event time; the default, and the time of a null value, is the record's timestamp. |
| builder | \`table(topic, { key, value, timestamp })\` | The latest value of each key. Null deletes the key. |
| stream, table | \`filter((k, v) => …)\`, \`filterNot\` | The accepted records. A table deletes the other rows. |
| stream, table | \`mapValues((v, k) => …)\` | New values. Streams also have \`flatMapValues\`. |
| stream | \`map((k, v) => [k2, v2])\`, \`flatMap\`, \`selectKey((k, v) => k2)\` | New keys. The next grouping, join or \`toTable\` repartitions the records. |
| stream | \`branch(p1, p2, …)\` | A stream for each predicate. A record goes to the first that accepts it, if any. |
| stream | \`merge(other)\` | The records of both streams. |
| stream | \`peek((k, v) => …)\` | The same records. The action repeats when a record is reprocessed. |
| stream | \`repartition({ name, key, value })\` | The records, sent through an internal topic. |
| stream | \`groupByKey()\`, \`groupBy((k, v) => k2)\`, \`toTable()\` | A grouped stream or a table. They take the options of \`repartition\`; \`name\` applies after a key change. |
| stream | \`to(topic, { key, value })\` | Writes the records to a topic. |
| grouped | \`count()\`, \`sum(v => n)\`, \`average(v => n)\` | A table of numbers. |
| grouped | \`reduce((a, v) => …)\`, \`aggregate(() => initial, (k, v, a) => …)\` | A table. Returning null deletes the aggregate. With session windows, \`aggregate\` also takes \`(k, a, b) => merged\`. |
| table | \`toStream()\` | Every update. A deletion has the value null. |

Null keys and values reach the callbacks of a stream, so include \`null\` in its types if they can
occur. Aggregations and stream joins drop and count them, except that left and outer joins emit
a record without a key as unmatched. \`repartition\` drops a record without a key unless such a join
follows it.

### Windows

Call \`windowedBy(windows)\` on a grouped stream. Durations are milliseconds. Results have the key
\`{ key, start, end }\`, which \`to\` writes as JSON and partitions by the inner key.

| Windows | Definition | Closed when |
| --- | --- | --- |
| Tumbling | \`TimeWindows.ofSizeAndGrace(size, grace)\` | stream time ≥ end + grace |
| Hopping | The same, with \`.advanceBy(step)\` | stream time ≥ end + grace |
| Session | \`SessionWindows.ofInactivityGapAndGrace(gap, grace)\` | stream time > end + gap + grace |

Stream time is the highest event time that the operator has accepted in its partition. Only
records advance it, so the last windows stay open while the input is idle. Closed windows are
deleted. A late record counts as dropped once for each window that it misses.

By default, every update is emitted, and a session that is replaced is emitted with the value
null. With \`.emitStrategy('on-window-close')\`, each window is emitted once.

### Joins

The joiner is \`(left, right, key) => result\`. A missing side is null. Both inputs need the same
partition count and partitioning.

| Inputs | Methods | Behavior |
| --- | --- | --- |
| stream, table | \`join\`, \`leftJoin\` | Each stream record is joined with the current row. |
| stream, stream | \`join\`, \`leftJoin\`, \`outerJoin\` | The third argument is \`JoinWindows.ofTimeDifferenceAndGrace(difference, grace)\`. Records at most \`difference\` apart are joined. An unmatched record is emitted when stream time passes its time + difference + grace. |
| table, table | \`join\`, \`leftJoin\`, \`outerJoin\` | An update of either side updates the result. |

Each side of a stream-stream join keeps its records for 2 × difference + grace. A record that
arrives later still joins with what the other side has, but is not stored and counts as dropped.

### Serdes and store names

The serdes are \`Serdes.string\`, \`json()\`, \`bytes\`, \`long\` and \`double\`, or any object with
\`serialize\` and \`deserialize\`. Topics are read with string keys and JSON values by default. A
serde applies downstream until an operator changes the key or the value. After that, string keys
are written as UTF-8, and everything else as JSON.

A value that JSON cannot store, such as a \`Set\`, a \`Date\`, a \`bigint\` or \`NaN\`, is an error.
Properties that are \`undefined\` are omitted, and -0 becomes 0. Keys are compared in serialized
form, so the order of their properties matters.

The last argument of an aggregation is \`{ name, value }\` (only \`name\` for \`average\`), and that
of a join is \`{ name, key, value, otherValue }\`. Unnamed stores are numbered in order, such as
\`count-1\`. Name them if the topology may change after it is deployed.

### Differences from Kafka Streams 4.3.1

- There is no record cache. Stream time survives a restart.
- Windowed aggregations drop null values. Java passes them to the aggregator.
- A window is kept until it closes. With Java's default retention, a time window can expire
  before its final result is emitted, and a session expires 1 ms early.
- An unmatched record of a stream-stream join is emitted exactly when its window closes. Java
  can emit it earlier or later.
- A filtered table always emits a deletion for a rejected row. Java omits the deletion of an
  absent row if the table is also the outer side of a join.
- Each join stores its own copy of its tables, so a join that is added later sees only new rows.
- Sliding windows, \`suppress\`, \`cogroup\`, grouping a table, global tables, joins of windowed
  tables and the Processor API are not supported.
`;
