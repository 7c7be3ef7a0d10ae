/** `ordeal/schema-registry`: a schema registry as a machine of a scenario. */
export type { DependencyMachine } from './kafka-suite/dependencies/dependency.ts';
export type {
  DeclaredSchema,
  SchemaRegistryOptions,
} from './kafka-suite/dependencies/schema-registry/options.ts';
export { schemaRegistry } from './kafka-suite/dependencies/schema-registry/schema-registry.ts';
export type {
  CompatibilityLevel,
  SchemaReference,
  SchemaType,
} from './kafka-suite/dependencies/schema-registry/state.ts';
