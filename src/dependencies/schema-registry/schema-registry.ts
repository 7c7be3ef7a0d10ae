/** A schema registry as a machine. */
import type { DependencyMachine } from '../../services/context/dependency.ts';
import { loadParser } from './formats/parser.ts';
import { invalidEntry, type SchemaRegistryOptions, type Settings, settingsOf } from './options.ts';
import { Registry } from './registry.ts';
import { port, registryServer } from './server.ts';
import { setLevel } from './subjects.ts';

const standIn =
  "Ordeal's own server ran in place of Confluent Schema Registry 7. It has one node, stores " +
  'schemas on its disk instead of in Kafka, and accepts any credentials. It has its own schema ' +
  'validation, compatibility checks and error texts, and ignores Protobuf services, extensions ' +
  'and most options when it compares or converts schemas.';

export function schemaRegistry(options: SchemaRegistryOptions = {}): DependencyMachine {
  const settings = settingsOf(options);
  return {
    dependency: {
      kind: 'schemaRegistry',
      port,
      standIn,
      isDurable: true,
      packages: [],
      env: (host) => ({ SCHEMA_REGISTRY_URL: `http://${host}:${port}` }),
      create: async (trial) =>
        registryServer(await declaredRegistry(settings), (why) => trial.giveUp(why)),
    },
  };
}

/** Throws InvalidInputError for a schema that is invalid or incompatible. */
export async function declaredRegistry({ schemas, compatibility }: Settings): Promise<Registry> {
  const state = { schemas: [], versions: [], configs: [], defaultLevel: compatibility };
  const registry = new Registry(state, await loadParser());
  for (const [index, one] of schemas.entries()) {
    try {
      if (one.compatibility !== undefined) setLevel(state, one.subject, one.compatibility);
      registry.register(one.subject, registry.resolve(one, false));
    } catch (error) {
      throw invalidEntry(index, error);
    }
  }
  return registry;
}
