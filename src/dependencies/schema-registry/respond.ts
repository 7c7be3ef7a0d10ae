/** Finds the route of a request, and turns its result or its error into a response. */
import { RegistryError, refused, useRealRegistry } from './errors.ts';
import { checkSubject, type Registry } from './registry.ts';
import { routes } from './routes.ts';

export interface RestRequest {
  readonly method: string;
  readonly url: string;
  readonly body: string;
}

export interface RestResponse {
  readonly status: number;
  readonly body: string;
}

const table = Object.entries(routes).map(([key, handle]) => {
  const [path, parameters] = key.split('?');
  const pattern = path!
    .replace('{subject}', '(?<subject>[^/]+)')
    .replace(/\{\w+\}/, '(?<number>[^/]+)');
  return { pattern: new RegExp(`^${pattern}/?$`), accepted: parameters?.split('&') ?? [], handle };
});

/** Paths that the real registry serves. Any other unknown path is a 404 there too. */
const unimplemented = [
  /^\/(mode|contexts|exporters|dek-registry|v1\/metadata)/,
  /^\/schemas(\/?$|\/guids)/,
  /^\/subjects\/.+\/(metadata|tags)$/,
];

/** Parameters that change a response of the real registry. It ignores unknown ones. */
const realParameters = [
  'deletedOnly',
  'deletedAsNegative',
  'offset',
  'limit',
  'format',
  'referenceFormat',
  'fetchMaxId',
  'findTags',
];

/** Changes the registry's state in place. */
export function respond(registry: Registry, request: RestRequest): RestResponse {
  try {
    const result = route(registry, request);
    return { status: 200, body: typeof result === 'string' ? result : JSON.stringify(result) };
  } catch (error) {
    if (!(error instanceof RegistryError)) throw error;
    const { status, code, message } = error;
    return { status, body: JSON.stringify({ error_code: code, message }) };
  }
}

function route(registry: Registry, { method, url, body }: RestRequest): unknown {
  const path = url.split('?')[0]!;
  const query = new URLSearchParams(url.slice(path.length));
  for (const { pattern, accepted, handle } of table) {
    const match = pattern.exec(`${method === 'HEAD' ? 'GET' : method} ${path}`);
    if (match === null) continue;
    const other = realParameters.find((name) => query.has(name) && !accepted.includes(name));
    if (other !== undefined) throw refused(`the parameter ${other} of ${path}`, 'remove it');
    const subject = decoded(match.groups?.subject ?? '');
    for (const name of [subject, ...query.getAll('subject'), ...query.getAll('subjectPrefix')])
      checkSubject(name);
    const number = match.groups?.number ?? '';
    return handle({ registry, state: registry.state, subject, number, query, body });
  }
  // Confluent's serializers ask for associations first, and use the topic's name after a 404.
  if (
    unimplemented.some((one) => one.test(path)) ||
    (path.startsWith('/associations') && method !== 'GET')
  )
    throw refused(`${method} ${path}`, useRealRegistry);
  if (table.some(({ pattern }) => pattern.test(`GET ${path}`) || pattern.test(`POST ${path}`)))
    throw new RegistryError(405, 'HTTP 405 Method Not Allowed');
  throw new RegistryError(404, 'HTTP 404 Not Found');
}

function decoded(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    throw new RegistryError(400, `Invalid percent-encoding in ${segment}`);
  }
}
