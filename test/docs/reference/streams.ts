import { generatedNote } from './markdown.ts';
import { streamChecks } from './stream-checks.ts';
import { streamOperators } from './stream-operators.ts';

export const streamsPage = (): string => `# Stream processing

${generatedNote}

Start with the [guide](../guides/streams.md).

## KafkaStreams

\`new KafkaStreams(builder.build(), config)\` is one instance of an application. \`run()\` processes
records until \`close()\`, and recovers from failures of brokers and the network. It rejects with
what an operator throws, or with an error that a retry cannot fix, such as a missing topic or
inputs that are not co-partitioned.

| setting | default | meaning |
|---|---|---|
| \`applicationId\` | | The consumer group, and the prefix of internal topics. |
| \`brokers\` | | A list of \`host:port\`. |
| \`processingGuarantee\` | \`at_least_once\` | \`exactly_once_v2\` commits results, state and offsets in one transaction (KIP-447). |
| \`stateDir\` | \`ordeal-streams\` in the temporary directory | Holds the local copies. Each instance needs its own. |
| \`commitIntervalMs\` | 5,000; 100 with exactly-once | The time from a processed record to its commit. |
| \`sessionTimeoutMs\` | 45,000 | The time until the tasks of a dead instance move. |
| \`onDecodeError\` | \`fail\` | \`skip\`, \`{ deadLetter: topic }\`, or a function of the error and the record that returns one of these. A dead letter keeps its bytes and gets \`__streams.errors.*\` headers. |
| \`onDropped\` | logs the 1st, 10th, 100th and so on | Called with the reason and the record for each ignored record. \`app.dropped\` counts them by reason. |

### State

Each store has a compacted changelog, \`<applicationId>-<store>-changelog\`, with the highest
replication factor of the inputs. The changelog is the state. The local copy only shortens a
restore: it is used if its task was closed cleanly within the last 12 hours, and is otherwise
discarded. Changelogs and the group's assignor are not compatible with Java's, so an application
that moves from Java needs a new \`applicationId\`.

${streamOperators}
${streamChecks}`;
