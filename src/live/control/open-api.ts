import * as z from 'zod';
import { operations } from './operations.ts';
import { probes } from './probes.ts';

const errorSchema = z.strictObject({ error: z.string() });

/** The control door as an OpenAPI document, from which clients in any language can be made. */
export function openApi(): object {
  const paths: Record<string, Record<string, object>> = {};
  for (const [name, { method, path, does, input, output }] of Object.entries(operations)) {
    const fields = [...path.matchAll(/\{(\w+)\}/g)].map(([, field]) => field!);
    const body = { content: json(z.toJSONSchema(input, { io: 'input', unrepresentable: 'any' })) };
    paths[path] = {
      ...paths[path],
      [method.toLowerCase()]: {
        operationId: name,
        summary: does,
        parameters: fields.map((field) => ({
          name: field,
          in: 'path',
          required: true,
          schema: { type: 'string' },
        })),
        ...(method === 'POST' ? { requestBody: { required: true, ...body } } : {}),
        responses: {
          200: { description: 'Success', content: json(z.toJSONSchema(output)) },
          default: { description: 'Error', content: json(z.toJSONSchema(errorSchema)) },
        },
      },
    };
  }
  for (const { path, does } of probes) {
    const responses = { 200: { description: 'Success', content: { 'text/plain': {} } } };
    paths[path] = { get: { operationId: path.slice(1), summary: does, responses } };
  }
  return {
    openapi: '3.1.0',
    info: { title: 'Control API of `ordeal serve`', version: '1' },
    paths,
    components: { securitySchemes: { token: { type: 'http', scheme: 'bearer' } } },
    security: [{}, { token: [] }],
  };
}

const json = (schema: object) => ({ 'application/json': { schema } });
