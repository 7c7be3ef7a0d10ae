/** One REST request, with readers that throw the registry's error for a bad part. */
import * as z from 'zod';
import { explain } from '../../harness/scenario/input-error.ts';
import { RegistryError, refused, useRealRegistry } from './errors.ts';
import type { Registry } from './registry.ts';
import {
  type CompatibilityLevel,
  levels,
  referenceSchema,
  type Schema,
  type State,
  schemaTypes,
} from './state.ts';
import { latest } from './subjects.ts';

export interface Call {
  readonly registry: Registry;
  readonly state: State;
  /** The path's `{subject}`, or empty. */
  readonly subject: string;
  /** The path's `{version}` or `{id}`, or empty. */
  readonly number: string;
  readonly query: URLSearchParams;
  readonly body: string;
}

export const flag = ({ query }: Call, name: string): boolean =>
  query.get(name)?.toLowerCase() === 'true';

export function versionIn({ number }: Call): number {
  if (number === 'latest' || number === '-1') return latest;
  if (/^\d+$/.test(number) && Number(number) > 0 && Number(number) <= 0x7fffffff)
    return Number(number);
  throw new RegistryError(42202, `Version '${number}' is neither a positive int32 nor "latest"`);
}

export function idIn({ state, number }: Call): number {
  if (!/^-?\d+$/.test(number)) throw new RegistryError(404, 'HTTP 404 Not Found');
  if (state.versions.some(({ id }) => id === Number(number))) return Number(number);
  throw new RegistryError(40403, `Schema ${number} not found`);
}

/** The fields of the body that are not null. */
function fieldsIn({ body }: Call): Record<string, unknown> {
  try {
    return Object.fromEntries(Object.entries(JSON.parse(body)).filter(([, one]) => one !== null));
  } catch {
    throw new RegistryError(400, 'The request body is not a JSON object');
  }
}

const submissionSchema = z.object({
  schema: z.string().min(1),
  schemaType: z.enum(schemaTypes).default('AVRO'),
  references: z.array(referenceSchema).default([]),
});

export function schemaIn(call: Call, alsoRefused: readonly string[] = []): Schema {
  const fields = fieldsIn(call);
  for (const name of [
    'metadata',
    'ruleSet',
    'schemaTagsToAdd',
    'schemaTagsToRemove',
    ...alsoRefused,
  ])
    if (fields[name] && fields[name] !== -1) throw refused(`the field ${name}`, useRealRegistry);
  const { data, error } = submissionSchema.safeParse(fields);
  if (error) throw new RegistryError(42201, `Invalid schema: ${explain(error, fields)}`);
  const { schema: text, schemaType: type, references } = data;
  return call.registry.resolve({ type, text, references }, flag(call, 'normalize'));
}

export function levelIn(call: Call): CompatibilityLevel {
  const { compatibility, ...others } = fieldsIn(call);
  const [other] = Object.keys(others);
  if (other !== undefined) throw refused(`the setting ${other}`, 'set only compatibility');
  const level = levels.find(
    (one) => typeof compatibility === 'string' && one === compatibility.toUpperCase(),
  );
  if (level !== undefined) return level;
  throw new RegistryError(42203, `Invalid compatibility level. Use one of ${levels.join(', ')}`);
}
