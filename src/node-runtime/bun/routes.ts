/** Matches a request to the `routes` of `Bun.serve`. */
export type Routes = Readonly<Record<string, unknown>>;

export interface Match {
  /** A handler or a Response. */
  readonly target: unknown;
  readonly params: Readonly<Record<string, string>>;
}

/** At each segment, a literal precedes a parameter, and a parameter precedes a wildcard. */
const rank = (pattern: string): string =>
  pattern
    .split('/')
    .map((part) => (part === '*' ? 2 : part.startsWith(':') ? 1 : 0))
    .join('');

export function matchRoute(routes: Routes, method: string, path: string): Match | null {
  const patterns = Object.keys(routes).sort((a, b) => (rank(a) < rank(b) ? -1 : 1));
  for (const pattern of patterns) {
    const params = paramsOf(pattern.split('/'), path.split('/'));
    const route = routes[pattern] as Record<string, unknown> | false;
    if (params === null) continue;
    if (route === false) return null;
    const isByMethod = Object.getPrototypeOf(route) === Object.prototype;
    const target = isByMethod ? (route[method] ?? (method === 'HEAD' && route.GET)) : route;
    if (target) return { target, params };
  }
  return null;
}

function paramsOf(pattern: string[], path: string[]): Record<string, string> | null {
  const params: Record<string, string> = {};
  for (const [at, part] of pattern.entries()) {
    const actual = path[at];
    if (actual === undefined) return null;
    if (part === '*') return params;
    if (part.startsWith(':') && actual !== '') params[part.slice(1)] = decoded(actual);
    else if (part !== actual) return null;
  }
  return pattern.length === path.length ? params : null;
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
