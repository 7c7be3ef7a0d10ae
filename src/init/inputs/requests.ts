/** Finds a request that each HTTP route accepts, with the log-in and resources that it needs. */

import { describeOutcome, isFulfilled } from '../../dependencies/registry.ts';
import type { Input } from '../run/flows.ts';
import { valuesOf } from '../run/outputs.ts';
import type { Exchanged as Outcome, Session } from '../run/session.ts';
import type { Samples } from '../samples/samples.ts';
import { valueFor } from '../samples/values.ts';
import { signs } from '../signs.ts';
import {
  accessOf,
  filled,
  joinedText,
  leavesOf,
  mapLeaves,
  markOrNumber,
  Slot,
  written,
} from '../template.ts';
import { learn } from './learn.ts';
import type { InputTemplate } from './reads.ts';
import { logsIn, type Route, routesOf, signsUp } from './routes.ts';

/** A template. `path` is a whole URL, in which a parameter is written `:name`. */
export interface Request {
  readonly method: string;
  readonly path: string;
  readonly headers?: object | undefined;
  readonly body: unknown;
  /** Of the path. The others make up the query. */
  readonly parameters: Readonly<Record<string, unknown>>;
}

export interface Tried {
  readonly request: Request;
  readonly outcome: Outcome;
  /** It was accepted only after other requests, or with something from their responses. */
  readonly needsSetUp: boolean;
}

const parameter = /(?<=\/):(\w+)\??/g;

/** The URL with the values of its parameters. */
export function urlOf({ path, parameters }: Request): string | Slot {
  const parts = path.split(parameter);
  const query = Object.keys(parameters).filter((name) => !parts.includes(name));
  return joinedText([
    ...parts.map((part, at) => (at % 2 === 0 ? part : parameters[part])),
    ...query.flatMap((name, at) => [
      `${at === 0 && !path.includes('?') ? '?' : '&'}${name}=`,
      parameters[name],
    ]),
  ]);
}

/** As `send` of a scenario takes it. */
function sendable(request: Request): object {
  const { method, headers, body } = request;
  return { method, path: urlOf(request), headers, body };
}

/** What a route creates or lists: `product` for `/api/products/create`. */
function nounOf(path: string): string {
  const words =
    path
      .replace(/^http:..[^/]*/, '')
      .toLowerCase()
      .replace(/op=(create|add|place)/, '/')
      .match(/[a-z]+/g) ?? [];
  const last = words.findLast((word) => !/^(create|add|new|all|list)$/.test(word)) ?? 'item';
  return signsUp.test(path) ? 'user' : last.replace(/ies$/, 'y').replace(/s$/, '');
}

export class Requests {
  /** In the order in which they were accepted, followed by those that were not. */
  readonly tried: Tried[] = [];
  readonly sent: (Input & { readonly url: string })[] = [];
  readonly #session: Session;
  /** What accepted requests returned, as members of `state`: `token`, `productId`. */
  readonly #state = new Map<string, { step: number; access: string; value: unknown }>();
  readonly #outcomes = new Map<string, Outcome>();
  #cookies: readonly string[] = [];

  constructor(session: Session) {
    this.#session = session;
  }

  async send(request: Request, n: number): Promise<Outcome> {
    const headers = this.#cookies.length === 0 ? {} : { cookie: this.#cookies.join('; ') };
    const session = this.#session;
    const outcome = await session.request(request.path, filled(sendable(request), n), headers);
    const { call } = outcome;
    const returned = valuesOf(outcome.response?.body ?? '', 'record.response!.body');
    const values = new Map([...valuesOf(call.body), ...returned]);
    const mark = markOrNumber.exec(call.url)?.[0];
    if (mark !== undefined) values.set(`record.topic.match(${markOrNumber})?.[0]`, mark);
    this.sent.push({ url: request.path, values, key: null, respondedUs: session.now });
    this.#outcomes.set(request.method + request.path, outcome);
    return outcome;
  }

  lastOutcomeOf({ method, path }: Request): Outcome {
    return this.#outcomes.get(method + path)!;
  }

  async explore(samples: Samples): Promise<void> {
    const failed = new Map<Route, Tried | null>(
      (await routesOf(this.#session, samples)).map((one) => [one, null]),
    );
    for (let pass = 0, before = -1; pass < 3 && this.tried.length > before; pass++) {
      before = this.tried.length;
      for (const [route, earlier] of failed) {
        if (earlier?.outcome.response === null) continue;
        const tried = await this.#try(route, pass > 0);
        failed.set(route, tried);
        if (!isFulfilled(tried.outcome)) continue;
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
      const call = `await send(${written(sendable(request))})`;
      const kept = [...this.#state].filter(([, one]) => one.step === step);
      if (kept.length === 0) return request.method === 'GET' ? [] : [`${call};`];
      const body = `body${step + 1}`;
      const lines = kept.map(([name, { access }]) => `state.${name} = ${body}${access};`);
      return [`const ${body} = JSON.parse((${call}).body);`, ...lines];
    });
    return ['const state: Record<string, unknown> = {};', ...steps, 'return state;'];
  }

  async #try(route: Route, isLate: boolean): Promise<Tried> {
    const { method, path, bodies } = route;
    const parameters = this.#parametersOf(route);
    const token = this.#state.get('token');
    const headers = token && {
      authorization: new Slot(`\`Bearer \${state.token}\``, () => `Bearer ${token.value}`),
    };
    const account = logsIn.test(path)
      ? this.tried.find((one) => signsUp.test(one.request.path))
      : undefined;
    const sampleFor = (name: string): unknown => this.#known(name, account) ?? valueFor(name);
    const requestOf = ({ body, query, headers: more }: InputTemplate): Request => {
      const given = (all: object = {}) =>
        Object.entries(all).filter(([, one]) => one !== undefined);
      const texts = given(more).map(([name, one]) => [name, joinedText([one])]);
      return {
        method,
        path,
        headers: texts.length > 0 ? { ...Object.fromEntries(texts), ...headers } : headers,
        body,
        parameters: { ...Object.fromEntries(given(query)), ...parameters },
      };
    };
    const starts = [
      ...(account && !path.includes('?') ? [account.request.body] : []),
      ...bodies,
    ].map((given) => ({
      body: mapLeaves(given, (leaf, names) => this.#known(names.at(-1) ?? '', account) ?? leaf),
      query: route.query ?? {},
      headers: this.#loginOf(path),
    }));
    const { input, outcome } = await learn(this.#session, starts, sampleFor, async ({ input }) => {
      const outcome = await this.send(requestOf(input), 0);
      const isAccepted = isFulfilled(outcome);
      // A consumer may read further fields.
      if (isAccepted) await this.#session.awaitConsumers();
      return {
        outcome,
        isAccepted,
        error: isAccepted ? '' : (outcome.response?.body ?? describeOutcome(outcome)),
      };
    });
    const request = requestOf(input);
    const needsSetUp = isLate || this.#cookies.length > 0 || /\bstate\./.test(written(request));
    return { request, outcome, needsSetUp };
  }

  /** Basic authentication, with a user and a password that the scenario gives the service. */
  #loginOf(url: string): Record<string, string> {
    const { env } = this.#session.running.find(({ name }) => name === new URL(url).hostname)!;
    const [login] = Object.keys(env)
      .filter(
        (name) => /USER(NAME)?$/.test(name) && !signs.some((one) => one.variables?.test(name)),
      )
      .flatMap((name) => {
        const password = env[name.replace(/USER(NAME)?$/, 'PASSWORD')];
        return password ? Buffer.from(`${env[name]}:${password}`).toString('base64') : [];
      });
    return login === undefined ? {} : { authorization: `Basic ${login}` };
  }

  #parametersOf({ path }: Route): Request['parameters'] {
    const inPath = [...path.matchAll(parameter)].map(({ 1: name, index }) => {
      const field = name === 'id' ? `${nounOf(path.slice(0, index - 1))}Id` : name!;
      return [name, this.#known(field, undefined) ?? valueFor(field)];
    });
    return Object.fromEntries(inPath);
  }

  /** The value of a field that an earlier request determines. */
  #known(field: string, account: Tried | undefined): unknown {
    // A load must not use up what its set-up has created.
    if (/^(stock|balance|inventory)/i.test(field)) return 1_000_000;
    if (/^topic(_?name)?$/i.test(field)) return this.#session.topicsRead[0];
    const name = field.replace(/_?id$/i, 'Id');
    const kept = this.#state.get(name);
    if (kept !== undefined) return new Slot(`state.${name}`, () => kept.value);
    // A repeated key would make the service ignore a request.
    if (/idempotency|request-id/i.test(field))
      return new Slot(`\`key-\${n}\``, () => `key-${this.sent.length}`);
    let given: unknown;
    mapLeaves(account?.request.body, (leaf, names) => {
      if (names.at(-1) === field && field !== 'query') given = leaf;
    });
    return given;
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
    const noun = nounOf(request.path);
    keep(`${noun}Id`, new RegExp(`^(${noun})?_?id$`, 'i'));
  }
}
