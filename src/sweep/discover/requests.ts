/** Finds a request that each HTTP route accepts, with the log-in and resources that it needs. */

import { secondsToMicros } from '../../base/time.ts';
import { exchange, type Outcome } from '../../dependencies/http/client.ts';
import { addressOfUrl, encodeRequest, isAccepted } from '../../dependencies/http/message.ts';
import { type HttpRoute, routesOfServer } from '../../dependencies/http/routes.ts';
import type { Samples } from '../../services/discover/samples/samples.ts';
import { formats, valueFor } from '../../services/discover/samples/values.ts';
import { parseAddress } from '../../services/machines/router.ts';
import type { Input } from './flows.ts';
import { valuesOf } from './outputs.ts';
import type { Session } from './session.ts';
import { sourceOf } from './start-up.ts';
import { accessOf, filled, leavesOf, mapLeaves, Slot, written } from './template.ts';

/** A template. `path` is a whole URL. */
export interface Request {
  readonly method: string;
  readonly path: string;
  readonly headers?: object | undefined;
  readonly body: unknown;
}

export interface Tried {
  readonly request: Request;
  readonly outcome: Outcome;
  /** It was accepted only after other requests, or with something from their responses. */
  readonly needsSetUp: boolean;
}

interface Route extends HttpRoute {
  readonly bodies: readonly unknown[];
}

const timeoutUs = secondsToMicros(12);
const mostRoutes = 40;
const signsUp = /register|sign-?up|users?$/i;
export const logsIn = /log-?in|sign-?in|auth$|token$/i;
const harmful =
  /log-?out|sign-?out|reset|clear|delete|stop|pause|shutdown|crash|fail|chaos|refresh|:[a-z]/i;

export class Requests {
  /** In the order in which they were accepted, followed by those that were not. */
  readonly tried: Tried[] = [];
  readonly sent: (Input & { readonly url: string })[] = [];
  readonly #session: Session;
  /** What accepted requests returned, as members of `state`: `token`, `productId`. */
  readonly #state = new Map<string, { step: number; access: string; value: unknown }>();
  #cookies: readonly string[] = [];

  constructor(session: Session) {
    this.#session = session;
  }

  async send(request: Request, n: number): Promise<Outcome> {
    const headers = this.#cookies.length === 0 ? {} : { cookie: this.#cookies.join('; ') };
    const encoded = encodeRequest(request.path, { headers }, filled(request, n));
    const target = addressOfUrl(request.path);
    const session = this.#session;
    const outcome = (await session.run((host) => exchange(host, target, encoded, timeoutUs)))!;
    const returned = valuesOf(outcome.response?.body ?? '', 'record.response!.body');
    const values = new Map([...valuesOf(encoded.call.body), ...returned]);
    this.sent.push({ url: request.path, values, key: null, respondedUs: session.now });
    return outcome;
  }

  async explore(samples: Samples): Promise<void> {
    const failed = new Map<Route, Tried | null>(
      routesOf(this.#session, samples).map((one) => [one, null]),
    );
    for (let pass = 0, before = -1; pass < 3 && this.tried.length > before; pass++) {
      before = this.tried.length;
      for (const [route, earlier] of failed) {
        if (earlier?.outcome.response === null) continue;
        const tried = await this.#try(route, pass > 0);
        failed.set(route, tried);
        if (!isAccepted(tried.outcome.response)) continue;
        failed.delete(route);
        this.#learn(tried);
      }
    }
    const isMissing = ({ outcome }: Tried): number => Number(outcome.response?.status === 404);
    this.tried.push(
      ...([...failed.values()] as Tried[]).sort((a, b) => isMissing(a) - isMissing(b)),
    );
  }

  /** The statements that repeat the first `count` accepted requests, and return their state. */
  setUp(count: number): string[] {
    const steps = this.tried.slice(0, count).flatMap(({ request }, step) => {
      const call = `await send(${written(request)})`;
      const kept = [...this.#state].filter(([, one]) => one.step === step);
      if (kept.length === 0) return [`${call};`];
      const body = `body${step + 1}`;
      const lines = kept.map(([name, { access }]) => `state.${name} = ${body}${access};`);
      return [`const ${body} = JSON.parse((${call}).body);`, ...lines];
    });
    return ['const state: Record<string, unknown> = {};', ...steps, 'return state;'];
  }

  async #try({ method, path, bodies }: Route, isLate: boolean): Promise<Tried> {
    const token = this.#state.get('token');
    const headers = token && {
      authorization: new Slot(`\`Bearer \${state.token}\``, () => `Bearer ${token.value}`),
    };
    const account = logsIn.test(path)
      ? this.tried.find((one) => signsUp.test(one.request.path))
      : undefined;
    let best: Tried | undefined;
    for (const given of account ? [...bodies, account.request.body] : bodies) {
      let body = mapLeaves(
        given,
        (leaf, names) => this.#known(names.at(-1) ?? '', account) ?? leaf,
      );
      for (let repairs = 0, last = ''; repairs < 6 && written(body) !== last; repairs++) {
        last = written(body);
        const request = { method, path, headers, body };
        const outcome = await this.send(request, 0);
        const needsSetUp = isLate || this.#cookies.length > 0 || /\bstate\./.test(written(request));
        const tried = { request, outcome, needsSetUp };
        if (isAccepted(outcome.response)) return tried;
        if (given === bodies[0]) best = tried;
        const { response } = outcome as Outcome;
        if (response === null) return best!;
        body = repaired(
          body,
          response.body,
          (name) => this.#known(name, account) ?? valueFor(name),
        );
      }
    }
    return best!;
  }

  /** The value of a field that an earlier request determines. */
  #known(field: string, account: Tried | undefined): unknown {
    // A load must not use up what its set-up has created.
    if (/^(stock|balance|inventory)/i.test(field)) return 1_000_000;
    const name = field.replace(/_?id$/i, 'Id');
    const kept = this.#state.get(name);
    if (kept !== undefined) return new Slot(`state.${name}`, () => kept.value);
    return (account?.request.body as Record<string, unknown> | undefined)?.[field];
  }

  #learn(tried: Tried): void {
    const step = this.tried.push(tried) - 1;
    const { request, outcome } = tried;
    if (outcome.cookies.length > 0) this.#cookies = outcome.cookies;
    const leaves = leavesOf(outcome.response!.body) ?? [];
    const keep = (name: string, field: RegExp): void => {
      const [path, value] = leaves.find(([names]) => field.test(names.at(-1) ?? '')) ?? [];
      if (path && !this.#state.has(name))
        this.#state.set(name, { step, access: accessOf(path), value });
    };
    keep('token', /^(access_?)?token$|^jwt$/i);
    const words = new URL(request.path).pathname.match(/[a-z]+/gi) ?? [];
    const last = words.findLast((word) => !/^(create|add|new)$/.test(word)) ?? 'item';
    const noun = signsUp.test(request.path) ? 'user' : last.replace(/ies$/, 'y').replace(/s$/, '');
    keep(`${noun}Id`, new RegExp(`^(${noun})?_?id$`, 'i'));
  }
}

/** With whole URLs. Routes that create accounts come first, and those that refer to others last. */
function routesOf(session: Session, { requests, shapes }: Samples): Route[] {
  const all = [...session.httpServers].flatMap(([address, server]) => {
    const service = session.running.find(({ name }) => name === parseAddress(address).host);
    if (service === undefined) return [];
    const isOwn = (one: { service: string | null }): boolean =>
      (one.service ?? service.name) === service.name;
    const own = requests.filter(isOwn);
    let routes = routesOfServer(server);
    if (routes.length === 0) {
      const literals = [...new Set(sourceOf(service).match(/(?<=['"`])\/[\w/-]+(?=['"`])/g))];
      const prefixed = own.flatMap((one) =>
        literals.map((prefix) => ({ ...one, path: prefix + one.path })),
      );
      routes = [...own, ...literals.map((path) => ({ method: 'POST', path })), ...prefixed];
    }
    const usable = routes.filter(
      ({ method, path }) => /POST|PUT/.test(method) && !harmful.test(path),
    );
    return usable.slice(0, mostRoutes).map(({ method, path }): Route => {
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
      const bodies = [...new Set(fitting.map(({ body }) => body))].slice(0, 3);
      return { method, path: `http://${address}${path}`, bodies: [...bodies, { id: 'sample' }] };
    });
  });
  const rank = ({ path, bodies }: Route): number => {
    if (signsUp.test(path) || logsIn.test(path)) return signsUp.test(path) ? -2 : -1;
    return written(bodies[0]).match(/(Id|_id):/g)?.length ?? 0;
  };
  const distinct = new Map(all.map((one) => [one.method + one.path, one]));
  return [...distinct.values()].sort((a, b) => rank(a) - rank(b));
}

/** Applies what the usual validators say about the top-level fields of a body. */
function repaired(body: unknown, error: string, sampleFor: (field: string) => unknown): unknown {
  if (Array.isArray(body)) return body;
  const fields: Record<string, unknown> = { ...(body as object) };
  const text = error.slice(0, 4_000).replace(/[\\"']|&quot;|&#39;/g, '');
  const each = (pattern: RegExp, change: (name: string, more: string) => unknown): void => {
    for (const [, name, more = ''] of text.matchAll(pattern)) fields[name!] = change(name!, more);
  };
  const present = (name: string): unknown => fields[name] ?? sampleFor(name);
  each(/\b([a-z]\w*) (?:is required|should not be empty|must be)/g, present);
  each(/(?:required property |path:\[?|null value in column )(\w+)/g, present);
  each(/(\w+) must be an? (?:number|integer|positive)/g, () => 1);
  each(/(\w+) must be a string/g, (name) =>
    typeof fields[name] === 'number' ? String(fields[name]) : present(name),
  );
  each(/(\w+) must be a (?:valid )?[GU]UID/g, () => formats.uuid);
  each(/(\w+) must be one of(?: the following values)?:? \[?([\w-]+)/g, (_, first) => first);
  each(/(\w+) (?:should not exist|is not allowed)/g, () => undefined);
  return fields;
}
