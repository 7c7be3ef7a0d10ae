/** `ordeal/schema-registry`: a schema registry as a machine of a scenario. */

export type {
  DeclaredSchema,
  SchemaRegistryOptions,
} from './dependencies/schema-registry/options.ts';
export { schemaRegistry } from './dependencies/schema-registry/schema-registry.ts';
export type {
  CompatibilityLevel,
  SchemaReference,
  SchemaType,
} from './dependencies/schema-registry/state.ts';
export type { DependencyMachine } from './services/dependency.ts';
