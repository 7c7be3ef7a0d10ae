/** The HTTP routes of the running services, each with the bodies that it may accept. */

import type { HttpRoute } from '../../dependencies/registry.ts';
import { parseAddress } from '../../services/observed/router.ts';
import type { Fields } from '../read/repository.ts';
import type { Session } from '../run/session.ts';
import type { Samples } from '../samples/samples.ts';
import { introspection, mutationsIn } from './graphql.ts';
import { traced } from './reads.ts';
import { realRequestsOf } from './real-routes.ts';

/** `path` is a whole URL. */
export interface Route extends HttpRoute {
  /** The likeliest first. */
  readonly bodies: readonly unknown[];
  readonly query?: Fields | undefined;
}

export const signsUp = /register|sign-?up|users?$/i;
export const logsIn = /log-?in|sign-?in|auth$|token$/i;
const harmful =
  /log-?out|sign-?out|reset|clear|delete|stop|pause|shutdown|crash|fail|chaos|refresh|consum/i;
const notForGet = /health|metrics|docs|swagger|start|subscribe|listen|seed/i;
export const onlyReads = 'it is taken to only read';
const mostRoutes = 40;
/** Each route takes at least one request to a real process. */
const mostRealRoutes = 300;

const isUsable = ({ method, path }: HttpRoute): boolean =>
  !harmful.test(path) &&
  (method === 'GET' ? !notForGet.test(path) : /^P(OST|UT|ATCH)$/.test(method));

/** Routes that create accounts come first, and those that refer to other resources last. */
export async function routesOf(session: Session, samples: Samples): Promise<Route[]> {
  const all = new Map<string, Route>();
  for (const [address, server] of session.watcher.httpServers) {
    const service = session.running.find(({ name }) => name === parseAddress(address).host);
    if (service === undefined) continue;
    const own = samples.requests.filter((one) => (one.service ?? service.name) === service.name);
    if (service.command) {
      for (const { body, ...route } of (await realRequestsOf(session, service, address, own)) ??
        []) {
        const key = route.method + address + route.path;
        const { bodies = [], query = route.query } = all.get(key) ?? {};
        const path = `http://${address}${route.path}`;
        if (isUsable(route) && all.size < mostRealRoutes)
          all.set(key, {
            method: route.method,
            path,
            query,
            bodies: [...bodies, body].slice(0, 3),
          });
      }
      continue;
    }
    const listed = session.watcher.routesOf(server).filter(({ path }) => path.startsWith('/'));
    const known = listed.length > 0 ? listed : guessedRoutes(session.sourceOf(service), own);
    const routes = known
      .filter(({ path }) => !/graphi?ql/i.test(path))
      .map((route): Route => ({ ...route, bodies: bodiesFor(route, own, samples) }));
    const endpoint = known.find(({ path }) => /graphql$/.test(path))?.path ?? '/graphql';
    const { response } = await session.request(`http://${address}${endpoint}`, {
      body: introspection,
    });
    // The query gives each mutation its own URL, by which a flow names it.
    const mutations = mutationsIn(response?.body ?? '').map(
      ([name, body]): Route => ({ method: 'POST', path: `${endpoint}?op=${name}`, bodies: [body] }),
    );
    routes.push(...mutations);
    const others = listed.filter(
      (one) => /^(GET|POST|PUT|PATCH|DELETE)$/.test(one.method) && !/graphi?ql/i.test(one.path),
    );
    for (const { method, path } of [...others, ...mutations])
      session.draft.reasons[`${method} http://${address}${path}`] = isUsable({ method, path })
        ? 'it was not tried'
        : method === 'GET'
          ? onlyReads
          : 'it was not tried, because it may delete or stop something';
    for (const route of routes
      .filter(isUsable)
      .sort((a, b) => rank(a) - rank(b))
      .slice(0, mostRoutes))
      all.set(route.method + address + route.path, {
        ...route,
        path: `http://${address}${route.path}`,
      });
  }
  return [...all.values()].sort((a, b) => rank(a) - rank(b));
}

function rank({ method, path }: Route): number {
  if (method === 'GET') return 200;
  if (signsUp.test(path)) return -2;
  if (method !== 'POST') return 150;
  if (logsIn.test(path)) return -1;
  return /\/:/.test(path) ? 100 : Number(/order|cart|checkout|payment|booking/i.test(path));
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
  if (method === 'GET') return [undefined];
  const noun = /([a-z]{3,}?)s?$/i.exec(path)?.[1]?.toLowerCase();
  const fitting = [
    ...[...own, ...requests].filter((one) => one.method === method && isPathOf(path, one.path)),
    ...shapes.filter(({ name }) => noun && name.toLowerCase().includes(noun)),
  ];
  return [...[...new Set(fitting.map(({ body }) => body))].slice(0, 2), traced];
}

/** A sample may lack the prefix of a router, and has values where a route has parameters. */
export function isPathOf(route: string, sample: string): boolean {
  const [parts, given] = [route.split('/'), sample.split('/')];
  return (
    route.endsWith(sample) ||
    (parts.length === given.length && parts.every((one, at) => one[0] === ':' || one === given[at]))
  );
}
