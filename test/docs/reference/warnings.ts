/** manual.test.ts holds the table to the warning rules and the excuses of services. */
import { generatedNote } from './markdown.ts';

export const warningsPage = (): string => `# Warnings

${generatedNote}

These anomalies of [a service](../guides/simulate-your-service.md) fail no trial. The result's \`warnings\` counts them by rule.

| rule | meaning |
|---|---|
| \`lost-by-setting\` | A write was lost, and \`acks=0\`, \`acks=1\` or unclean leader election allows that. |
| \`duplicate-at-least-once\`, \`lost-at-most-once\`, \`dead-lettered\` | The flow allows it. |
| \`recounted-at-least-once\` | An at-least-once aggregate includes redelivered records more than once. |
| \`relaxed-for-machine\` | The machine's \`mayBreak\` allows it. |
| \`exit-during-fault\` | The process started at most 15 s, and exited at most 90 s, after a fault on a broker or service ended. |
| \`killed-during-fault\` | A process ignored SIGTERM within 60 s of another fault. The final SIGTERM has no excuse. |
| \`transaction-interrupted\` | A fault ended the process, or was in effect while the transaction timed out. |
| \`state-restored\` | A process read its own compacted changelog for the partitions assigned to it, and need not follow it. |
| \`finished-reader\` | A consumer read a topic to its end, stopped within 30 s, and its process went on. |
| \`group-replaced\` | A group stayed behind, and a later process of its machine reads its topics in a new group. |
| \`offset-set-by-tool\` | A service committed an offset of a partition that it never fetched. |
| \`spoiled-input\` | A [bad record](faults.md#faults-of-content) needs no output. |
| \`request-not-accepted\` | A request of the load got no 2xx response, so it needs no output. |
| \`unidentified-request\` | An output has an unknown id, and an earlier request failed before the client learned its id. Each such request excuses one id. |
| \`shared-output\` | An output has no input, and the flow has \`sharedOutput\`. |
| \`not-reached\` | Nothing listens at an address in the machine's \`mayNotReach\`. |
| \`statement-failed\` | A kind of SQL statement never succeeded, but [may be a probe](../guides/simulate-your-service.md#a-service-that-does-not-work). |
| \`refused-call\` | A service called an API that the runtime [rejects](../node-runtime.md#rejected-modules), whether or not it caught the error. |
| \`loss-not-checked\` | The scenario has services and no \`expect\`. |
| \`input-after-cutoff\` | A producer wrote inputs while the services were stopping. |
| \`possibly-late\`, \`window-possibly-open\`, \`table-update-race\`, \`partitions-interleaved\` | The result of an aggregate or a join depends on the order of processing, and some order gives it. |
| \`unexplained-exit\`, \`error-at-shutdown\` | One or two exits without a fault, or an exception after SIGTERM. |
| \`uncommitted-offsets\` | A group has left records uncommitted for 30 s. |
| \`setting-without-effect\` | A topic, a group or a broker was given a [setting](settings.md) that Ordeal accepts and ignores. |
| \`key-in-several-partitions\` | The outputs of one key are spread over partitions, where Kafka does not order them. |
| \`unused-dependency\` | No service connected to a PostgreSQL, Redis or schema registry machine. |
| \`unknown-topic\`, \`load-not-sent\` | The scenario lacks a topic, or is too short for its load. |
| \`rejected-by-broker\` | A broker rejected a service for a [security](../guides/security.md) reason, which the message gives. |
| \`blocking-transaction-ended\` | An idle [PostgreSQL transaction](postgres.md#one-transaction-at-a-time) blocked others, and its connection was closed during a fault or up to 15 s after one. |
`;
