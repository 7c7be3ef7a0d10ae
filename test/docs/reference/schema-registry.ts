import { routes } from '../../../src/dependencies/schema-registry/routes.ts';
import { schemaRegistry } from '../../../src/schema-registry.ts';
import { code, type Parts, table } from './markdown.ts';

const requests = Object.keys(routes)
  .map((key) => key.split('?'))
  .map(([path, parameters = '']) => [code(path!), parameters.replaceAll('&', ', ')]);

export const schemaRegistryParts = (): Parts => ({
  requests: table(['request', 'parameters'], requests),
  notice: schemaRegistry().dependency.standIn!,
});
