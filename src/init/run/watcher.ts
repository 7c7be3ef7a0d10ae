/** Watches the simulated processes from inside: their routes, variables, inputs and output. */

import type { IncomingMessage, Server } from 'node:http';
import { getOrCreate } from '../../base/collections.ts';
import { type HttpRoute, routesOfServer } from '../../dependencies/registry.ts';
import type { Env } from '../../formats/shell.ts';
import type { ProcessWatcher } from '../../services/machines/services.ts';
import { isSecretName } from '../../services/secret-names.ts';
import type { Draft, DraftStub } from '../draft.ts';
import { plain, type Reads } from '../inputs/reads.ts';
import { fields } from '../read/repository.ts';

interface Fastify {
  readonly server: object;
  addHook(name: string, hook: (...given: never[]) => void): void;
}

export class Watcher {
  /** By `machine:port`. */
  readonly httpServers = new Map<string, object>();
  readonly output: { readonly machine: string; readonly text: string }[] = [];
  /** The input that is being learned. */
  reads: Reads | null = null;
  /** Records that a consumer may have failed on, and what it parses in their place. */
  readonly corrected = new Map<string, () => string>();
  /** By origin, the stubs whose responses are being learned. Each wraps its body to show that. */
  readonly responses = new Map<unknown, { stub: DraftStub; reads: Reads }>();
  readonly #draft: Draft;
  readonly #environments = new Map<string, Env>();
  readonly #unset = new Map<string, Set<string>>();
  readonly #fastifyRoutes = new Map<object, HttpRoute[]>();

  constructor(draft: Draft) {
    this.#draft = draft;
  }

  /** None for a server of a framework other than Express and Fastify. */
  routesOf(server: object): HttpRoute[] {
    return this.#fastifyRoutes.get(server) ?? routesOfServer(server);
  }

  /** `unset` are those that were read while they had no value. */
  variablesOf(machine: string): { unset: Set<string>; isSet(name: string): boolean } {
    const unset = getOrCreate(this.#unset, machine, () => new Set());
    return { unset, isSet: (name) => Boolean(this.#environments.get(machine)?.[name]) };
  }

  /** Whether it holds the value of a secret variable of a process, and not a placeholder. */
  isSecret(value: unknown): boolean {
    const holds = ([name, secret]: [string, string]): boolean =>
      isSecretName(name) &&
      secret !== '' &&
      !secret.startsWith('placeholder-') &&
      String(value).includes(secret);
    return [...this.#environments.values()].some((env) => Object.entries(env).some(holds));
  }

  of(machine: string): ProcessWatcher {
    return {
      onOutput: (text) => this.output.push({ machine, text }),
      onListen: (port, server) => {
        this.httpServers.set(`${machine}:${port}`, server);
        (server as Server).prependListener('request', (request: IncomingMessage) => {
          this.#watch(request, 'query');
          this.#watch(request, 'headers');
        });
      },
      onStart: (global, builtin) => {
        this.#watchVariables(machine, global.process as { env: Env });
        this.#watchParsers(global);
        const channels = builtin(
          'diagnostics_channel',
        ) as typeof import('node:diagnostics_channel');
        channels.subscribe('fastify.initialization', (message) =>
          this.#watchFastify((message as { fastify: Fastify }).fastify),
        );
      },
    };
  }

  #watchVariables(machine: string, process: { env: Env }): void {
    const { env, guessed = [] } = this.#draft.services.find(({ name }) => name === machine)!;
    // They may have been guessed since the session began.
    for (const name of guessed) process.env[name] = env[name]!;
    this.#environments.set(machine, process.env);
    const { unset } = this.variablesOf(machine);
    const read = (target: Env, name: string | symbol): string => {
      if (typeof name === 'string' && !target[name]) unset.add(name);
      return name as string;
    };
    process.env = new Proxy(process.env, {
      get: (target, name) => target[read(target, name)],
      getOwnPropertyDescriptor: (target, name) =>
        Reflect.getOwnPropertyDescriptor(target, read(target, name)),
      set: (target, name, value) => Reflect.set(target, name, value),
    });
  }

  #watchParsers(global: Record<string, unknown>): void {
    const parse: typeof JSON.parse = (given, reviver) => {
      const corrected = this.corrected.get(String(given))?.();
      const value: unknown = JSON.parse(corrected ?? given, reviver);
      const response = this.responses.get(fields(value).stubOf);
      if (response) return response.reads.watched(fields(value).body, ['body']);
      return this.reads === null ? value : this.reads.parsed(corrected ?? String(given), value);
    };
    global.JSON = Object.assign(Object.create(JSON), { parse });
    const request = global.fetch as typeof fetch;
    if (this.#draft.learnsResponses)
      global.fetch = async (...given: Parameters<typeof fetch>): Promise<Response> => {
        const response = await request(...given);
        return Object.defineProperty(response, 'json', {
          value: async () => parse(await response.text()),
        });
      };
    const clone = global.structuredClone as (...given: unknown[]) => unknown;
    global.structuredClone = (value: unknown, options: unknown) => clone(plain(value), options);
    global.__compared = (value: unknown, isRight = false): unknown => {
      this.reads?.compare(value, isRight);
      return value;
    };
  }

  #watchFastify(fastify: Fastify): void {
    const routes = getOrCreate(this.#fastifyRoutes, fastify.server, () => []);
    fastify.addHook('onRoute', ({ method, url }: { method: string | string[]; url: string }) => {
      const path = url.replace(/\*$/, 'sample');
      routes.push(...[method].flat().map((one) => ({ method: one, path })));
    });
    fastify.addHook('onRequest', (request: object, _: unknown, done: () => void) => {
      this.#watch(request, 'query');
      done();
    });
  }

  /** A framework assigns the property, or gives the request a prototype with a getter for it. */
  #watch(request: object, part: 'query' | 'headers'): void {
    const { reads } = this;
    if (reads === null) return;
    let own: unknown = Object.getOwnPropertyDescriptor(request, part)?.value;
    Object.defineProperty(request, part, {
      configurable: true,
      get: () =>
        reads.watched(own ?? Reflect.get(Object.getPrototypeOf(request), part, request), [part]),
      set(value) {
        own = value;
      },
    });
  }
}
