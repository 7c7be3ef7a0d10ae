/**
 * A library that queues a request and sends it from a later event loses the caller's cause. These
 * adapters keep it for the queues that matter to a service.
 */
import { type Cause, currentCause, withCause } from './current-site.ts';
import type { ProcessProbe } from './process-probe.ts';

type Method = (this: never, ...values: unknown[]) => unknown;
type Wrap = (original: Method, probe: ProcessProbe) => Method;
type Adapter = readonly [file: string, method: string, wrap: Wrap];

function underCurrentCause(task: Method): Method {
  const cause = currentCause();
  return function (...values) {
    return withCause(cause, () => task.apply(this, values));
  };
}

/** For a method that calls back when a connection is free, or a response has arrived. */
const bindCallbacks: Wrap = (original) =>
  function (...values) {
    const bind = (one: unknown) =>
      typeof one === 'function' ? underCurrentCause(one as Method) : one;
    return original.apply(this, values.map(bind));
  };

/** A command of mysql2 waits for its connection, and then for the statement that it prepares. */
const bindStart: Wrap = (add) =>
  function (command) {
    const queued = command as { start?: Method };
    if (queued.start !== undefined) queued.start = underCurrentCause(queued.start);
    return add.call(this, command);
  };

/** ioredis sends a command from its offline queue, or again after a reconnect. */
const bindCommand: Wrap = (send) => {
  const causes = new WeakMap<object, Cause | null>();
  return function (...values) {
    const command = values[0] as object;
    if (!causes.has(command)) causes.set(command, currentCause());
    return withCause(causes.get(command)!, () => send.apply(this, values));
  };
};

/** A framework, such as NestJS, may give the user's handler only the parsed value. */
const beginHandlings: Wrap = (start, { tags }) =>
  function (this: { eachMessage?: Method }, ...values) {
    const handle = this.eachMessage;
    if (handle)
      this.eachMessage = function (payload) {
        const work = tags.take(tags.find(payload, { accepts: () => true, begins: true }));
        const site = currentCause()?.site ?? null;
        return withCause({ site, work }, () => handle.call(this, payload));
      };
    return start.apply(this as never, values);
  };

const adapters: readonly Adapter[] = [
  ['/kafkajs/src/consumer/runner.js', 'start', beginHandlings],
  [
    // With `maxInFlightRequests`, kafkajs sends a request when an earlier response arrives.
    '/kafkajs/src/network/requestQueue/index.js',
    'push',
    (push, { handlings }) =>
      function (given) {
        const request = given as { sendRequest: Method };
        handlings.libraries.add('kafkajs');
        return push.call(this, { ...request, sendRequest: underCurrentCause(request.sendRequest) });
      },
  ],
  ['/ioredis/built/Redis.js', 'sendCommand', bindCommand],
  ['/mysql2/lib/base/pool.js', 'getConnection', bindCallbacks],
  ['/mysql2/lib/base/connection.js', 'addCommand', bindStart],
  ['/pg-pool/index.js', 'connect', bindCallbacks],
  [
    '/pg/lib/client.js',
    'query',
    (query) =>
      function (this: { _queryQueue?: { submit: Method }[] }, ...values) {
        const result = query.apply(this as never, values);
        const queued = this._queryQueue?.at(-1);
        if (queued !== undefined) queued.submit = underCurrentCause(queued.submit);
        return result;
      },
  ],
];

interface Exported {
  readonly default?: Exported;
  readonly prototype?: Record<string, Method>;
}

/** Called, only under a probe, when a CommonJS file has loaded. */
export function keepCausesIn(probe: ProcessProbe, path: string, exports: unknown): void {
  for (const [file, name, wrap] of adapters) {
    if (!path.endsWith(file)) continue;
    const methods = ((exports as Exported).default ?? (exports as Exported)).prototype;
    if (methods?.[name] !== undefined) methods[name] = wrap(methods[name], probe);
  }
}
