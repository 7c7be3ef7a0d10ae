import { routes } from '../../../src/kafka-suite/dependencies/schema-registry/routes.ts';
import { schemaRegistry } from '../../../src/schema-registry.ts';
import { generatedNote } from './markdown.ts';

const requests = Object.keys(routes)
  .map((key) => key.split('?'))
  .map(([path, parameters = '']) => `| \`${path}\` | ${parameters.replaceAll('&', ', ')} |`)
  .join('\n');

export const schemaRegistryPage = (): string => `# Schema registry

${generatedNote}

\`schemaRegistry()\` from \`ordeal/schema-registry\` is an entry of \`machines\`, at most one in a scenario. Services get
\`SCHEMA_REGISTRY_URL\`, and connect with \`@kafkajs/confluent-schema-registry\` or \`@confluentinc/schemaregistry\`.
See [the example](../../examples/avro-shipments/shipments.ts).

Avro, Protobuf and JSON Schema need no further package.

## Schemas at the start

\`schemaRegistry({ schemas, compatibility })\` registers \`schemas\` in order, with ids from 1. \`compatibility\` is the global
level, \`BACKWARD\` by default. Services can register more during a trial.

| field of a schema | meaning |
|---|---|
| \`subject\` | Such as \`orders-value\`. Repeat it for several versions. |
| \`type\` | \`AVRO\` (the default), \`JSON\` or \`PROTOBUF\`. |
| \`schema\` or \`file\` | The text or a JSON object; or a path or file URL. |
| \`references\` | A list of \`{ name, subject, version }\` that name earlier entries. |
| \`compatibility\` | The subject's own level. |

## Load and flows

With \`valueSchema: { subject: 'orders-value' }\` or \`keySchema\`, a \`load\` writes the Confluent wire format. Add \`version\` to use
another version than the latest, and \`message\` to use another Protobuf message than the first. Null stays a tombstone, and a
\`Uint8Array\` is sent as it is. A key that \`keys\` draws is encoded as a string. A value that does not fit, or a subject
that is not registered yet, makes the trial inconclusive.

Flows and stories need no setting. A key or value in the wire format is decoded to JSON text with
the schema that wrote it, so
\`JSON.parse(record.value).id\` works. Data that does not decode stays UTF-8 text. \`keyBytes\` and \`valueBytes\` have the exact bytes.

| type | values |
|---|---|
| Avro | As in avsc: only ambiguous unions are wrapped, and a logical type is its underlying type. A
long beyond 2^53 is a \`bigint\` or a number in a load file, and is decoded with all its digits. |
| JSON Schema | Any JSON. The load is not validated against the schema. |
| Protobuf | Field names are camelCase. Decoding fills in defaults, and gives enums, 64-bit integers
and bytes (base64) as strings. |

\`@kafkajs/confluent-schema-registry\` does not write which Protobuf message a record has. Its records are decoded as the first
message in the file. If you set its \`messageName\`, decode \`valueBytes\` yourself.

## Faults

The machine's name is a target for faults, and the service mix includes it. A change is synced to the simulated disk before its
response, so it survives a crash and a power loss. After a disk error, the registry exits and
restarts. The load and the flows
read schemas directly, so faults do not affect them. Requests are in the machine's log (\`replay --logs\`), not in the observed history.

A wiped disk has only the scenario's schemas. A corrupt disk keeps the registry down.

## REST API

Errors have Confluent's HTTP status and \`error_code\`. \`format=serialized\` returns a Protobuf descriptor in base64.

| request | parameters |
|---|---|
${requests}

## Differences

${schemaRegistry().dependency.standIn} It has not been compared with a running Confluent registry.

- A schema is returned as it was first registered, not reformatted or normalized. Whitespace is
removed from JSON.
- An Avro default must be valid by the rules of Avro 1.12, so it may match any branch of a
union. Confluent can be set to accept any default.
- Empty Avro unions and enums, and names with letters outside ASCII, are invalid.
- The Protobuf options that count are \`default\`, \`packed\` and \`json_name\`. Files that differ only in others, or in \`reserved\`, share an id.
- Schemas have no GUID, so a schema id cannot be sent in a record header. A request for associations
gets a 404.

These get status 501 with \`ERR_ORDEAL_REFUSED\`, and end the trial as inconclusive:

- Metadata, rule sets, tags, contexts, modes, exporters, encryption keys, paging, and settings other than \`compatibility\`.
- Protobuf editions and groups. Types from \`google/type\` and \`confluent\`, unless a reference supplies their file.
- JSON Schema anchors. A compatibility check of a changed part that has \`allOf\`, \`not\`, \`if\`, \`patternProperties\`, tuples,
  dependencies or a similar keyword. The error names it.
`;
