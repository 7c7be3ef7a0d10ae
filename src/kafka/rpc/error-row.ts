/**
 * One row of the table of error responses: an API key, and the function that builds its response.
 */
import type { Api, RequestOf, ResponseInput } from '../protocol/schema.ts';

export type ErrorRow = readonly [
  key: number,
  make: (body: unknown, code: number, version: number) => unknown,
];

export function row<A extends Api>(
  api: A,
  make: (body: RequestOf<A>, code: number, version: number) => ResponseInput<A> | null,
): ErrorRow {
  return [api.key, make as ErrorRow[1]];
}
