/**
 * Validates and normalizes a Compose service: each key gets its long syntax and absolute paths. A
 * list that Compose merges by name becomes a map. Unknown keys stay as they are.
 */

import { posix } from 'node:path';
import * as z from 'zod';
import { resolve } from '../../base/paths.ts';
import { variablesIn } from '../../formats/compose.ts';
import { type Env, unquote } from '../../formats/shell.ts';
import { fields, isFields } from '../read/repository.ts';

const text = z.string('expected a text');
const optional = text.nullish();
const either = <const T extends readonly z.ZodType[]>(forms: T, what: string): z.ZodUnion<T> =>
  z.union(forms, `expected ${what}`);
const listOf = <T extends z.ZodType>(item: T): z.ZodArray<T> => z.array(item, 'expected a list');
const map = <T extends z.ZodRawShape>(shape: T) => z.looseObject(shape, 'expected a map');
const texts = either([text.transform((one) => [one]), listOf(text)], 'a text or a list of texts');

const variables = either(
  [listOf(text), z.record(text, text.nullable())],
  'a list of NAME=value, or a map of texts',
).transform((given) => Object.fromEntries(variablesIn(given)));

const word = /(?:"(?:\\.|[^"\\])*"|'[^']*'|\\.|[^\s"'\\])+/gs;

/** Splits a line into words as a shell does, but does not interpret operators or variables. */
export const wordsIn = (line: string): string[] =>
  (line.replaceAll('\\\n', '').match(word) ?? []).map((one) => unquote(one));

const command = either([text, listOf(text)], 'a text or a list of texts')
  .refine(
    (given) => Array.isArray(given) || !/["']/.test(given.replace(word, '')),
    'close its quote',
  )
  .transform((given) => (Array.isArray(given) ? given : wordsIn(given)));

/** The schema of a list of names, or a map from names to options. Both parse to a map. */
const byName = <T extends z.ZodRawShape>(shape: T) =>
  z.preprocess(
    (given) =>
      Array.isArray(given) && given.every((one) => typeof one === 'string')
        ? Object.fromEntries(given.map((one) => [one, null]))
        : given,
    z.record(text, map(shape).nullable(), 'expected a list of names, or a map'),
  );

/** The schema of a Compose list such as `ports`. `longOf` expands a string entry to an object. */
const entries = <T extends z.ZodRawShape>(longOf: (short: string) => object, shape: T) =>
  listOf(z.preprocess((one) => (typeof one === 'string' ? longOf(one) : one), map(shape)));

function portOf(short: string): object {
  const [numbers, protocol] = short.split('/');
  const [target, published] = numbers!.split(':').reverse();
  return { target, published, protocol };
}

function volumeOf(short: string): object {
  const [first, target, mode = ''] = short.split(/(?<!^[A-Z](?=:\\)):/);
  if (target === undefined) return { type: 'volume', target: first };
  const type = /^([./~]|[A-Z]:)/.test(first!) ? 'bind' : 'volume';
  const isReadOnly = mode.split(',').includes('ro');
  return { type, source: first, target, ...(isReadOnly && { read_only: 'true' }) };
}

const ports = entries(portOf, {
  target: text.regex(/^\d{1,5}(-\d{1,5})?$/, 'expected a port, such as 8080 or 8081:8080'),
  published: optional,
  protocol: optional,
});
const granted = entries((source) => ({ source }), { source: text, target: optional });

const byTarget = <T>(all: T[], targetOf: (one: T) => string): Record<string, T> =>
  Object.fromEntries(all.map((one) => [posix.resolve('/', targetOf(one)), one]));

/** Returns the schema of a Compose service. It resolves relative paths against `folder`. */
function serviceSchema(folder: string) {
  const path = text.transform((one) => (/^~|:[/\\]|^git@/.test(one) ? one : resolve(folder, one)));
  const build = map({
    context: path.nullish(),
    dockerfile: optional,
    dockerfile_inline: optional,
    target: optional,
    args: variables.nullish(),
  });
  const volume = { type: optional, source: optional, target: text, read_only: optional };
  const shape = {
    image: text,
    build: z.preprocess((one) => (typeof one === 'string' ? { context: one } : one), build),
    extends: z.preprocess(
      (one) => (typeof one === 'string' ? { service: one } : one),
      map({ service: text, file: path.nullish() }),
    ),
    command,
    entrypoint: command,
    environment: variables,
    env_file: z.preprocess(
      (given) => [given].flat(),
      entries((one) => ({ path: one }), { path, required: optional }),
    ),
    depends_on: byName({ condition: optional }),
    networks: byName({ aliases: listOf(text).nullish(), ipv4_address: optional }),
    ports,
    expose: ports,
    volumes: entries(volumeOf, volume).transform((all) =>
      byTarget(
        all.map((one) => ({ ...one, sourcePath: path.parse(one.source ?? '') })),
        ({ target }) => target,
      ),
    ),
    secrets: granted.transform((all) =>
      byTarget(all, (one) => posix.resolve('/run/secrets', one.target ?? one.source)),
    ),
    configs: granted.transform((all) => byTarget(all, (one) => one.target ?? one.source)),
    healthcheck: map({
      test: either(
        [text.transform((one) => ['CMD-SHELL', one]), listOf(text)],
        'a text or a list of texts',
      )
        .refine(([form = 'NONE']) => /^(CMD|CMD-SHELL|NONE)$/.test(form), 'start it with CMD')
        .nullish(),
      disable: optional,
    }),
    deploy: map({ replicas: text.regex(/^\d+$/, 'expected a number').nullish() }),
    scale: text.regex(/^\d+$/, 'expected a number'),
    links: texts,
    profiles: texts,
    container_name: text,
    hostname: text,
    network_mode: text,
    restart: text,
    stop_grace_period: text,
    stop_signal: text,
    user: text,
    working_dir: text,
  };
  const isSet = ([key, value]: [string, unknown]): boolean => value !== null || !(key in shape);
  return z.preprocess(
    (given) => (isFields(given) ? Object.fromEntries(Object.entries(given).filter(isSet)) : given),
    map(shape).partial(),
  );
}

export type Service = z.output<ReturnType<typeof serviceSchema>>;

/**
 * Validates and normalizes a Compose service. Each invalid key or list entry is reported to
 * `onInvalid`, and left out of the result.
 */
export function checkedService(
  given: unknown,
  folder: string,
  onInvalid: (path: readonly PropertyKey[], problem: string) => void,
): Service {
  const { data, error } = serviceSchema(folder).safeParse(given);
  if (!error) return data;
  for (const { path, message } of error.issues) onInvalid(path, message);
  const rest = Object.entries(fields(given)).flatMap(([key, value]) => {
    const invalid = error.issues.filter(({ path }) => path[0] === key).map(({ path }) => path[1]);
    if (invalid.length === 0) return [[key, value]];
    if (!Array.isArray(value) || invalid.some((at) => typeof at !== 'number')) return [];
    return [[key, value.filter((_, at) => !invalid.includes(at))]];
  });
  return checkedService(Object.fromEntries(rest), folder, onInvalid);
}

/** The variables from the service's `env_file`, including the secrets written in those files. */
export const fileEnvOf = ({ env_file: files = [] }: Service): Env =>
  Object.assign({}, ...files.map(({ values }) => values));
