/**
 * A library that queues a request and sends it from a later event loses the caller's site. These
 * adapters keep it for the queues that matter to a service.
 */
import { currentSite, withSite } from './current-site.ts';

type Method = (this: never, ...values: unknown[]) => unknown;
type Adapter = readonly [file: string, method: string, wrap: (original: Method) => Method];

function underCurrentSite(task: Method): Method {
  const site = currentSite();
  return function (...values) {
    return withSite(site, () => task.apply(this, values));
  };
}

/** For a method that calls back when a connection is free, or a response has arrived. */
const bindCallbacks = (original: Method): Method =>
  function (...values) {
    const bind = (one: unknown) =>
      typeof one === 'function' ? underCurrentSite(one as Method) : one;
    return original.apply(this, values.map(bind));
  };

const adapters: readonly Adapter[] = [
  [
    // With `maxInFlightRequests`, kafkajs sends a request when an earlier response arrives.
    '/kafkajs/src/network/requestQueue/index.js',
    'push',
    (push) =>
      function (given) {
        const request = given as { sendRequest: Method };
        return push.call(this, { ...request, sendRequest: underCurrentSite(request.sendRequest) });
      },
  ],
  ['/pg-pool/index.js', 'connect', bindCallbacks],
  [
    '/pg/lib/client.js',
    'query',
    (query) =>
      function (this: { _queryQueue?: { submit: Method }[] }, ...values) {
        const result = query.apply(this as never, values);
        const queued = this._queryQueue?.at(-1);
        if (queued !== undefined) queued.submit = underCurrentSite(queued.submit);
        return result;
      },
  ],
];

/** Called, only under a probe, when a CommonJS file has loaded. */
export function keepSitesIn(path: string, exports: unknown): void {
  for (const [file, name, wrap] of adapters) {
    if (!path.endsWith(file)) continue;
    const methods = (exports as { prototype?: Record<string, Method> }).prototype;
    if (methods?.[name] !== undefined) methods[name] = wrap(methods[name]);
  }
}
