/** Requests and shapes in files that are not code. */
import { basename } from '../../base/paths.ts';
import { commandsIn } from '../../formats/shell.ts';
import { isSecretName } from '../../services/secret-names.ts';
import {
  type Fields,
  fields,
  list,
  parseJson,
  type Repository,
  string,
} from '../read/repository.ts';
import { exampleOf, referenced } from './schema.ts';
import { valueFor } from './values.ts';

/** A parameter in `path` is written `:name`. */
export interface Request {
  readonly method: string;
  readonly path: string;
  readonly body: unknown;
  readonly query?: Fields;
}

/** An object that is not tied to a route, with the name of its type or file. */
export interface Shape {
  readonly name: string;
  readonly body: unknown;
}

type Variables = ReadonlyMap<string, string>;

/** The `path` of a request may still be a whole URL. */
export function readDocument(
  repository: Repository,
  file: string,
): { requests?: Request[]; shapes?: Shape[] } {
  const text = repository.text(file);
  if (/\.(http|rest)$/.test(file)) return { requests: httpRequests(text) };
  if (/\.(md|sh)$/i.test(file)) return { requests: [...curlRequests(text), ...httpRequests(text)] };
  if (!/\b(openapi|swagger|request|properties|fields)"?\s*:/.test(text)) return {};
  const data = repository.data(file);
  if (data.openapi || data.swagger) return { requests: openApiRequests(data) };
  if (data.item) {
    const variables = list(data.variable)
      .map(fields)
      .map(({ key, value }) => [string(key), string(value)] as const);
    return { requests: postmanRequests(data, new Map(variables)) };
  }
  if (data.type !== 'record' && !(data.properties && (data.type === 'object' || data.$schema)))
    return {};
  return {
    shapes: [
      {
        name: string(data.name ?? data.title) || basename(file).split('.')[0]!,
        body: exampleOf(data),
      },
    ],
  };
}

export function openApiRequests(document: Fields): Request[] {
  const base = string(document.basePath ?? fields(list(document.servers)[0]).url).replace(
    /\/$/,
    '',
  );
  return Object.entries(fields(document.paths)).flatMap(([path, operations]) =>
    Object.entries(fields(operations)).map(([method, operation]) => {
      const { requestBody, parameters } = fields(operation);
      const json = Object.entries(fields(referenced(requestBody, document).content)).find(
        ([type]) => type.includes('json'),
      );
      const { example, examples, schema } = fields(
        json?.[1] ?? list(parameters).find((one) => fields(one).in === 'body'),
      );
      const named = referenced(Object.values(fields(examples))[0], document).value;
      const query = list(parameters)
        .map(fields)
        .filter((one) => one.in === 'query' && one.required)
        .map((one) => [
          one.name,
          fields(exampleOf({ properties: { [string(one.name)]: one.schema ?? one } }, document))[
            string(one.name)
          ],
        ]);
      return {
        method,
        query: Object.fromEntries(query),
        path: base + path,
        body: example ?? named ?? (schema && exampleOf(schema, document)),
      };
    }),
  );
}

function postmanRequests({ item, request }: Fields, variables: Variables): Request[] {
  if (item) return list(item).flatMap((one) => postmanRequests(fields(one), variables));
  const { method, url, body } = fields(request);
  return [
    written(string(method), string(fields(url).raw ?? url), string(fields(body).raw), variables),
  ];
}

function httpRequests(text: string): Request[] {
  const variables = new Map(
    [...text.matchAll(/^@([\w-]+) *= *(.*)/gm)].map(([, name, value]) => [name!, value!.trim()]),
  );
  return text.split(/^(?=#{3}|(?:GET|POST|PUT|PATCH|DELETE) )/m).flatMap((block) => {
    const [, method, url, body] =
      /^(POST|PUT|PATCH) +(\S+).*\n(?:.*\n){0,20}? *([{[][\s\S]*)/.exec(block) ?? [];
    return body === undefined ? [] : [written(method!, url!, body, variables)];
  });
}

function curlRequests(text: string): Request[] {
  return text
    .split(/\bcurl /)
    .slice(1)
    .flatMap((rest) => {
      const [all = []] = commandsIn(
        rest
          .slice(0, 10_000)
          .split('`')[0]!
          .replace(/\\ +\n/g, ' '),
      );
      const words = all.flatMap(
        (word) => /^(-[Xd]|--[\w-]+(?==))=?(.+)/s.exec(word)?.slice(1) ?? word,
      );
      const option = (name: RegExp): string | undefined =>
        words.find((_, at) => name.test(words[at - 1] ?? ''));
      const url = words.find((word) => /^(https?:\/\/|localhost|[\w.-]+:\d+|\$\S+\/)/.test(word));
      const body = option(/^(-d|--json|--data(-raw|-binary)?)$/);
      return url && body
        ? [written(option(/^(-X|--request)$/) ?? 'POST', url, body, new Map())]
        : [];
    });
}

/** A request as a person wrote it, with `{{variables}}`. Text after the JSON body is ignored. */
function written(method: string, url: string, body: string, variables: Variables): Request {
  const variable = /\{\{ *\$?([\w.-]+)[^{}]*\}\}/g;
  const json = body.replace(
    variable,
    (_, name) => (!isSecretName(name) && variables.get(name)) || string(valueFor(name)),
  );
  return {
    method,
    path: url.replace(variable, (all, name) => (!isSecretName(name) && variables.get(name)) || all),
    body: parseJson(json).value,
  };
}
