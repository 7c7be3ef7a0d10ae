import { SchemaRegistry } from '@kafkajs/confluent-schema-registry';

// Without a timeout, the client waits forever for a response that was lost.
const timeout = () => ({ request: (request) => request.enhance({ timeout: 5_000 }) });
const host = process.env.SCHEMA_REGISTRY_URL;
const registry = new SchemaRegistry({ host, middlewares: [timeout] });

export const decode = (bytes) => registry.decode(bytes);
