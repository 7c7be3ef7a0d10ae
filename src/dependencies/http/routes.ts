/** Reads the routes of a running Express application, which NestJS also uses by default. */

export interface HttpRoute {
  readonly method: string;
  /** Parameters are written `:name`. */
  readonly path: string;
}

interface Layer {
  readonly route?: { readonly path: unknown; readonly methods: object };
  readonly handle?: { readonly stack?: readonly Layer[] };
  readonly regexp?: RegExp;
  readonly matchers?: readonly ((path: string) => unknown)[];
}

type Application = Partial<Record<'_router' | 'router', Layer['handle']>>;

/** None for a server of another framework. */
export function routesOfServer(server: object): HttpRoute[] {
  const applications = (server as { listeners(event: string): Application[] }).listeners('request');
  // Reading `router` throws in Express 4.
  return applications.flatMap((one) =>
    routesIn(('lazyrouter' in one ? one._router : one.router)?.stack, ''),
  );
}

function routesIn(stack: readonly Layer[] | undefined, prefix: string): HttpRoute[] {
  return (stack ?? []).flatMap((layer) => {
    const { route, handle } = layer;
    if (route === undefined)
      return handle?.stack ? routesIn(handle.stack, prefix + mountPathOf(layer)) : [];
    const [given] = [route.path].flat();
    // A wildcard after a fixed start stands for any further path.
    const path = typeof given === 'string' ? given.replace(/(?<=\w\/)\*\w*$/, 'sample') : '*';
    if (/[*({]/.test(path)) return [];
    return Object.keys(route.methods).map((method) => ({
      method: method === '_all' ? 'POST' : method.toUpperCase(),
      path: `${prefix}${path}`.replace(/(.)\/$/, '$1'),
    }));
  });
}

/** Express keeps a mount path only as a regular expression, and version 5 only in a closure. */
function mountPathOf({ regexp, matchers }: Layer): string {
  let source = regexp?.source ?? '';
  const { exec } = RegExp.prototype;
  if (matchers !== undefined) {
    RegExp.prototype.exec = function (this: RegExp): null {
      source = this.source;
      return null;
    };
    try {
      matchers[0]?.('/');
    } finally {
      RegExp.prototype.exec = exec;
    }
  }
  const text = source.replace(/\(\[\^\\?\/\]\+\??\)/g, ':id').replace(/\\|\^|\(\?:|\)/g, '');
  return /^(\/[\w.:-]+)*/.exec(text)![0];
}
