/** `ordeal/schema-registry`: a schema registry as a machine of a scenario. */

import type { SchemaRegistryOptions } from './dependencies/schema-registry/options.ts';
import { schemaRegistry as declared } from './dependencies/schema-registry/schema-registry.ts';
import type { DependencyMachine } from './kafka-services/context.ts';

export type {
  DeclaredSchema,
  SchemaRegistryOptions,
} from './dependencies/schema-registry/options.ts';
export type {
  CompatibilityLevel,
  SchemaReference,
  SchemaType,
} from './dependencies/schema-registry/state.ts';
export type { DependencyMachine } from './kafka-services/context.ts';

/**
 * A schema registry for the `machines` of a scenario. Services get its address in
 * `SCHEMA_REGISTRY_URL`.
 */
export const schemaRegistry: (options?: SchemaRegistryOptions) => DependencyMachine = declared;
