/** How `init` recognizes it in a project. */

import type { DependencySigns } from '../../services/signs.ts';
import { schemaRegistry } from './schema-registry.ts';

export const schemaRegistrySigns: DependencySigns = {
  kind: 'schemaRegistry',
  machine: 'registry',
  port: 8081,
  images: /(schema-registry|karapace)$/,
  clients: /Kafka(Avro|Protobuf|JsonSchema)(De)?[sS]erializer|SchemaRegistryClient|srclient/,
  packages: ['@kafkajs/confluent-schema-registry', '@confluentinc/schemaregistry'],
  variables: /SCHEMA_?REGISTRY/,
  schemes: ['http'],
  speaks: (bytes) => /^[A-Z]+ \/(subjects|schemas|config\/)/.test(bytes.toString('latin1', 0, 200)),
  declare: () => schemaRegistry(),
  todo: 'Declare the expected schemas in `schemas`, and encode the load with them.',
};
