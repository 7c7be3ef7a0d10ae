import { schemaRegistry } from '../../../src/schema-registry.ts';
import type { Parts } from './markdown.ts';

export const schemaRegistryParts = (): Parts => ({ notice: schemaRegistry().dependency.standIn! });
