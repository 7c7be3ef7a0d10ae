import { settingsOf } from '../../../src/dependencies/schema-registry/options.ts';
import { respond } from '../../../src/dependencies/schema-registry/respond.ts';
import { declaredRegistry } from '../../../src/dependencies/schema-registry/schema-registry.ts';
import { wireCodec } from '../../../src/dependencies/schema-registry/wire-format.ts';

export const record = (...fields) => ({ type: 'record', name: 'shop.Order', fields });
export const idField = { name: 'id', type: 'string' };
export const money = { name: 'money.proto', subject: 'money.proto', version: 1 };
export const protos = [
  { subject: 'money.proto', type: 'PROTOBUF', file: new URL('money.proto', import.meta.url) },
  {
    subject: 'order',
    type: 'PROTOBUF',
    file: new URL('order.proto', import.meta.url),
    references: [money],
  },
];

export const bodyOf = (schema, schemaType?, references?) => ({
  schema: typeof schema === 'string' ? schema : JSON.stringify(schema),
  schemaType,
  references,
});

/** A registry without its machine. `ask('GET /subjects')` returns the body of the response. */
export async function open(options = {}) {
  const registry = await declaredRegistry(settingsOf(options));
  const send = (line, body?) => {
    const [method, url] = line.split(' ');
    return respond(registry, { method, url, body: JSON.stringify(body) ?? '' });
  };
  return {
    send,
    ask: (line, body?) => JSON.parse(send(line, body).body),
    codec: wireCodec(() => registry),
  };
}
