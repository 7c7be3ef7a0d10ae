/** The HTTP routes of the running services, each with the bodies that it may accept. */

import type { HttpRoute } from '../../dependencies/registry.ts';
import { routesOfServer } from '../../dependencies/registry.ts';
import { parseAddress } from '../../services/machines/router.ts';
import type { Session } from '../run/session.ts';
import { sourceOf } from '../run/start-up.ts';
import type { Samples } from '../samples/samples.ts';
import { written } from '../template.ts';

/** `path` is a whole URL. */
export interface Route extends HttpRoute {
  /** The likeliest first. */
  readonly bodies: readonly unknown[];
  /** The names of its query parameters. */
  readonly query: readonly string[];
}

export const signsUp = /register|sign-?up|users?$/i;
export const logsIn = /log-?in|sign-?in|auth$|token$/i;
const harmful =
  /log-?out|sign-?out|reset|clear|delete|stop|pause|shutdown|crash|fail|chaos|refresh|consum/i;
const notForGet = /health|metrics|docs|swagger|start|subscribe|listen|seed/i;
const mostRoutes = 40;

const isUsable = ({ method, path }: HttpRoute): boolean =>
  !harmful.test(path) && (method === 'GET' ? !notForGet.test(path) : /^P/.test(method));

/** Routes that create accounts come first, and those that refer to other resources last. */
export function routesOf(session: Session, samples: Samples): Route[] {
  const all = [...session.httpServers].flatMap(([address, server]) => {
    const service = session.running.find(({ name }) => name === parseAddress(address).host);
    if (service === undefined) return [];
    const source = sourceOf(service);
    const own = samples.requests.filter((one) => (one.service ?? service.name) === service.name);
    const listed = routesOfServer(server);
    return (listed.length > 0 ? listed : guessedRoutes(source, own))
      .filter(isUsable)
      .sort((a, b) => Number(a.method === 'GET') - Number(b.method === 'GET'))
      .slice(0, mostRoutes)
      .map((route): Route => {
        const isGet = route.method === 'GET';
        return {
          method: route.method,
          path: `http://${address}${route.path}`,
          bodies: isGet ? [undefined] : bodiesFor(route, own, samples),
          query: isGet ? queryNamesIn(source) : [],
        };
      });
  });
  const distinct = new Map(all.map((one) => [one.method + one.path, one]));
  return [...distinct.values()].sort((a, b) => rank(a) - rank(b));
}

function rank({ method, path, bodies }: Route): number {
  if (method === 'GET') return 200;
  if (signsUp.test(path)) return -2;
  if (logsIn.test(path)) return -1;
  return /\/:/.test(path) ? 100 : (written(bodies[0]).match(/(Id|_id):/g)?.length ?? 0);
}

/** For a server whose routes cannot be read: the paths in the samples and in the source. */
function guessedRoutes(source: string, samples: readonly HttpRoute[]): HttpRoute[] {
  const literals = [...new Set(source.match(/(?<=['"`])\/[\w/-]+(?=['"`])/g))];
  const prefixed = samples.flatMap(({ method, path }) =>
    literals.map((prefix) => ({ method, path: prefix + path })),
  );
  return [...samples, ...literals.map((path) => ({ method: 'POST', path })), ...prefixed];
}

function bodiesFor(
  { method, path }: HttpRoute,
  own: Samples['requests'],
  { requests, shapes }: Samples,
): unknown[] {
  const noun = /([a-z]{3,}?)s?$/i.exec(path)?.[1]?.toLowerCase() ?? '';
  const isNamed = ({ source }: { source: string }): boolean =>
    source.split('/').at(-1)!.toLowerCase().includes(noun);
  const atRoot = own.filter((one) => one.path === '/' && one.method === method);
  const fitting = [
    ...[...own, ...requests].filter((one) => one.method === method && path.endsWith(one.path)),
    ...atRoot.filter(isNamed),
    ...atRoot,
    ...shapes.filter(({ name }) => name.toLowerCase().includes(noun)),
    ...shapes,
  ];
  return [...[...new Set(fitting.map(({ body }) => body))].slice(0, 3), { id: 'sample' }];
}

/** Those that any route of the service reads. */
function queryNamesIn(source: string): string[] {
  const read =
    /(?<=req(?:uest)?\.query\.|@Query\(['"])\w+|(?<=\{)[\w\s,]{1,200}(?=\} = req\w*\.query)/g;
  const names = (source.match(read) ?? []).flatMap((list) => list.match(/\w+/g) ?? []);
  return [...new Set(names)].slice(0, 6);
}
