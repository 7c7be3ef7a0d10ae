/** What the addon's producer, consumer and admin client have in common. */
import { readRecordBounds } from '../admin/offsets.ts';
import { metadataForJs, requestMetadata } from '../admin/topics.ts';
import type { Bridge, Callback } from '../bridge.ts';
import { codes, Failure, plainError } from '../errors.ts';
import type { Role } from '../settings/options.ts';
import { parseSettings, type Settings } from '../settings/settings.ts';
import { Session } from './session.ts';

const callbackNames = ['rebalance_cb', 'offset_commit_cb', 'oauthbearer_token_refresh_cb'];

type CallbackGroups = Record<string, Record<string, Callback>>;

/**
 * Its state is private or under symbols, so that a service which logs its client prints no more
 * than with the real addon.
 */
export const inner = Symbol('inner');

export class Inner {
  readonly bridge: Bridge;
  readonly settings: Settings;
  readonly callbacks = new Map<string, Callback>();
  /** Null unless connected. */
  session: Session | null = null;

  constructor(bridge: Bridge, settings: Settings) {
    this.bridge = bridge;
    this.settings = settings;
  }

  /** Throws a Failure if the settings contradict each other. */
  open(role: Role): Session {
    return new Session(this.bridge, this.settings, role, (...call) => this.dispatch(...call));
  }

  connected(): Session {
    if (this.session === null) throw new Failure(codes.state);
    return this.session;
  }

  /** Calls a registered callback in a later event. */
  dispatch(name: string, ...values: unknown[]): void {
    const callback = this.callbacks.get(name);
    if (callback !== undefined) this.bridge.post(() => callback(...values));
  }
}

export class NativeClient {
  readonly #inner: Inner;

  /** With `existing`, this client shares the connections of another. */
  constructor(bridge: Bridge, settings: unknown, topicSettings: unknown, existing?: unknown) {
    this.#inner =
      existing instanceof NativeClient
        ? existing.#inner
        : new Inner(bridge, parseSettings(settings, topicSettings, bridge));
  }

  get [inner](): Inner {
    return this.#inner;
  }

  configureCallbacks(adds: boolean, groups: CallbackGroups): boolean {
    const { callbacks } = this.#inner;
    for (const [group, named] of Object.entries(groups)) {
      for (const [name, callback] of Object.entries(named)) {
        if (group !== 'event' && !callbackNames.includes(name))
          throw new Error('Invalid callback type');
        if (adds) callbacks.set(name, callback);
        else callbacks.delete(name);
      }
    }
    return true;
  }

  getMetadata(options: unknown, callback: unknown): void {
    const { topic, allTopics, timeout } = Object(options);
    this.#inner.bridge.work(callback, async () => {
      const session = this.#inner.connected();
      const named = topic ? [String(topic)] : [...session.topics];
      const timeoutMs = typeof timeout === 'number' ? timeout : 30_000;
      const wanted = allTopics === false ? named : null;
      return metadataForJs(await requestMetadata(session, wanted, timeoutMs));
    });
  }

  clusterId(timeoutMs: number, callback: unknown): void {
    this.#inner.bridge.work(callback, async () => {
      const session = this.#inner.connected();
      return (
        session.parts.cache.clusterId ?? (await requestMetadata(session, [], timeoutMs)).clusterId
      );
    });
  }

  queryWatermarkOffsets(topic: string, partition: number, timeoutMs: number, callback: unknown) {
    this.#inner.bridge.work(callback, async () =>
      readRecordBounds(this.#inner.connected(), { topic, partition }, timeoutMs),
    );
  }

  setSaslCredentials(username: string, password: string): void {
    this.#login().setPassword(username, password);
  }

  setOAuthBearerToken(token: string, expiresAtMs: number, _: string, extensions?: string[]): void {
    if (typeof token !== 'string') throw new Error('1st parameter must be a token string');
    if (typeof expiresAtMs !== 'number')
      throw new Error('2nd parameter must be a lifetime_ms number');
    this.#login().setToken(token, expiresAtMs, extensions ?? []);
  }

  /** Only node-rdkafka calls it. */
  setToken(): never {
    throw this.#inner.bridge.refusal("node-rdkafka's setOauthBearerToken()", 'use PLAIN or SCRAM');
  }

  setOAuthBearerTokenFailure(): void {
    this.#inner.session?.login?.tokenFailed();
  }

  #login(): NonNullable<Session['login']> {
    const login = this.#inner.session?.login;
    if (!login) throw plainError(codes.state);
    return login;
  }
}

/** Names that loggers and `await` look for on any object. */
const probedNames = /^(then|toJSON|inspect|length|\W.*|_.*)$/;

// A later release of the package may call a method that the binding lacks.
Object.setPrototypeOf(
  NativeClient.prototype,
  new Proxy(
    {},
    {
      get(target, name, receiver) {
        if (typeof name === 'symbol' || name in target || probedNames.test(name))
          return Reflect.get(target, name, receiver);
        return function (this: NativeClient): never {
          const { bridge } = this[inner];
          const tested = `${bridge.client.name} ${bridge.client.tested}`;
          const install = bridge.installed.startsWith(`${tested}.`) ? '' : `, install ${tested}`;
          const what = `the method ${name} of the addon of ${bridge.installed}`;
          throw bridge.refusal(what, `avoid the call${install}`);
        };
      },
    },
  ),
);
