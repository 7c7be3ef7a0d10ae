/** One connected client, a handle in librdkafka. It keeps the process alive until it is closed. */
import type { Host } from '../../host/host.ts';
import { AdminCall } from '../../kafka/client/admin/admin-call.ts';
import { type ClientParts, clientParts } from '../../kafka/client/client-parts.ts';
import type { Bridge, Site } from '../bridge.ts';
import { textOfCode } from '../errors.ts';
import { int32 } from '../settings/kinds.ts';
import { clientOptions, type Role } from '../settings/options.ts';
import type { Settings } from '../settings/settings.ts';
import { Login } from './login.ts';
import { ClientNetwork } from './network.ts';

export type Dispatch = (name: string, ...values: unknown[]) => void;

/** More than an application would look at. */
const mostEvents = 1000;

export class Session {
  readonly bridge: Bridge;
  readonly settings: Settings;
  readonly dispatch: Dispatch;
  readonly name: string;
  readonly parts: ClientParts;
  readonly network: ClientNetwork;
  /** Null without SASL. */
  readonly login: Login | null;
  /** The topics that this client has used. */
  readonly topics = new Set<string>();
  /** Called when something waits for the application's next poll. */
  onEvent: () => void = () => {};
  /** Finds the user's line behind a request, by API key. */
  readonly sites = new Map<number, (frame: Uint8Array) => Site>();
  #events: (() => void)[] = [];
  #errors = 0;
  #isRetained = false;

  constructor(bridge: Bridge, settings: Settings, role: Role, dispatch: Dispatch) {
    this.bridge = bridge;
    this.settings = settings;
    this.dispatch = dispatch;
    const options = clientOptions(settings, role);
    this.name = `${options.clientId}#${role}-${++bridge.clients}`;
    const onError = (code: number): void => this.reportError(code);
    this.login = Login.of({ bridge, settings, dispatch, onError });
    this.network = new ClientNetwork({ bridge, login: this.login, sites: this.sites, onError });
    const { machine, clock, timers, random, disk, points, tap } = bridge.host;
    const host: Host = {
      ...{ machine, clock, timers, random, disk, points, tap, network: this.network },
      log: (level, message) => bridge.host.log(level, message),
      exit: (code, reason) => bridge.host.exit(code, reason),
    };
    this.parts = clientParts({ ...options, host });
  }

  start(): this {
    this.bridge.realm.retain(this, 'socket');
    this.#isRetained = true;
    this.login?.start();
    return this;
  }

  /** A sequence of requests with one deadline. A negative timeout never ends. */
  call(what: string, timeoutMs: number): AdminCall {
    return new AdminCall(
      this.parts,
      what,
      timeoutMs < 0 ? int32 : Math.floor(timeoutMs),
      undefined,
    );
  }

  use(topic: string): void {
    this.topics.add(topic);
    this.parts.updater.addTopic(topic);
  }

  get hasEvents(): boolean {
    return this.#events.length > 0;
  }

  /** librdkafka runs most callbacks only when the application polls. */
  enqueue(event: () => void): void {
    this.#events.push(event);
    this.onEvent();
  }

  serveEvents(): void {
    const events = this.#events;
    this.#events = [];
    this.#errors = 0;
    for (const event of events) event();
  }

  reportError(code: number): void {
    if (++this.#errors > mostEvents) return;
    this.enqueue(() => this.dispatch('event_cb', 'error', new Error(textOfCode(code))));
  }

  close(): void {
    this.onEvent = () => {};
    this.login?.close();
    this.parts.updater.close();
    this.parts.control.close();
    if (this.#isRetained) this.bridge.realm.release(this);
    this.#isRetained = false;
  }
}
