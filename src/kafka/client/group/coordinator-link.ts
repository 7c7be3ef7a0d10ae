/**
 * The way to the coordinator of a group or of a transactional id: found when it is needed,
 * forgotten when it is lost. A broker
 * answers a connection's requests in turn, so there are three: heartbeats wait neither behind a
 * join nor behind a commit whose replicas are slow.
 */
import type { Micros } from '../../../base/ids.ts';
import { mark } from '../../../base/mark.ts';
import { findCoordinatorApi } from '../../protocol/apis/10-find-coordinator.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { Api, RequestInput, ResponseOf } from '../../protocol/schema.ts';
import type { ClientParts } from '../client-parts.ts';
import type { BrokerConnection } from '../connect/connection.ts';
import { ConnectionPool, type Endpoint, endpointOf } from '../connect/connection-pool.ts';
import { coordinatorIn, coordinatorQuery, type KeyType } from './coordinator-query.ts';

/**
 * `not-sent`: certainly nothing was done. `no-answer`: it may have been done. `closed`: the group
 * is left for good.
 */
export type LinkFailure = 'not-sent' | 'no-answer' | 'unsupported-version';

export interface LinkOptions {
  readonly timeoutUs: Micros;
  readonly lane: Lane;
  /** Not beyond this version, though both sides may speak it. */
  readonly maxVersion?: number;
  /** An older one cannot say what has to be said. */
  readonly minVersion?: number;
}

/** Which of the connections a request takes. */
export type Lane = 'heartbeats' | 'rebalances' | 'offsets';

type OnAnswer<A extends Api> = (
  response: ResponseOf<A> | null,
  failure: LinkFailure | null,
) => void;

/** Called when a request is made. Its result gets the response, or null, before the sender does. */
export type OnRequest = (api: string, body: unknown) => (response: unknown) => void;

export class CoordinatorLink {
  readonly #client: ClientParts;
  readonly #key: string;
  readonly #keyType: KeyType;
  readonly #lanes: Readonly<Record<Lane, ConnectionPool>>;
  #coordinator: Endpoint | null = null;
  /** How many coordinators were lost. */
  #lost = 0;
  #looking = false;
  #whenFound: ((found: Endpoint | null) => void)[] = [];
  #closed = false;
  onRequest: OnRequest | undefined;

  constructor(client: ClientParts, key: string, keyType: KeyType = 'group') {
    this.#client = client;
    this.#key = key;
    this.#keyType = keyType;
    const lane = (): ConnectionPool => new ConnectionPool(client.settings, () => {});
    this.#lanes = { heartbeats: lane(), rebalances: lane(), offsets: lane() };
  }

  /** `onAnswer` runs once, in a later event; not any more once the link is closed. */
  send<A extends Api>(
    api: A,
    body: RequestInput<A>,
    options: LinkOptions,
    onAnswer: OnAnswer<A>,
  ): void {
    if (this.#closed) return;
    const onResponse = this.onRequest?.(api.name, body);
    const settle: OnAnswer<A> = (response, failure) => {
      if (this.#closed) return;
      onResponse?.(response);
      onAnswer(response, failure);
    };
    const fail = (failure: LinkFailure): void => this.#later(() => settle(null, failure));
    this.#find((coordinator) => {
      if (coordinator === null) {
        fail('not-sent');
        return;
      }
      const connection = this.#lanes[options.lane].get(coordinator);
      const lost = this.#lost;
      connection.whenReady((problem) => {
        // Who asks has long asked another one: a join that comes late would be taken for a new one.
        const isLate = lost !== this.#lost;
        if (isLate) mark('coordinator-lost-before-asked');
        if (problem === null && !isLate) sendOn(connection, api, body, options, settle, fail);
        else fail('not-sent');
      });
    });
  }

  /** Looks for the coordinator before a request needs it. */
  lookUp(): void {
    this.#find(() => {});
  }

  /** The level of a feature of the cluster, by the coordinator; null while nobody is asked. */
  feature(name: string): number | null {
    if (this.#coordinator === null) return null;
    const connection = this.#lanes.offsets.get(this.#coordinator);
    return connection.ready ? connection.feature(name) : null;
  }

  /** The newest version that the coordinator and we speak; −1 while nobody is asked. */
  version(api: Api): number {
    if (this.#coordinator === null) return -1;
    const connection = this.#lanes.offsets.get(this.#coordinator);
    return connection.ready ? connection.version(api) : -1;
  }

  /** Whoever is taken for the coordinator is not it any more, or does not answer. */
  lost(): void {
    this.#lost += 1;
    this.#coordinator = null;
  }

  close(): void {
    this.#closed = true;
    for (const lane of Object.values(this.#lanes)) lane.close();
  }

  #later(callback: () => void): void {
    this.#client.settings.host.timers.after(0, callback);
  }

  #find(callback: (found: Endpoint | null) => void): void {
    if (this.#coordinator !== null) {
      callback(this.#coordinator);
      return;
    }
    this.#whenFound.push(callback);
    if (this.#looking) return;
    this.#looking = true;
    this.#client.control.any((connection) => {
      if (connection === null) this.#found(null);
      else this.#ask(connection);
    });
  }

  #ask(connection: BrokerConnection): void {
    if (this.#closed) return;
    const version = connection.version(findCoordinatorApi);
    if (version < 0) {
      this.#found(null);
      return;
    }
    const body = coordinatorQuery(this.#key, this.#keyType);
    const { metadataTimeoutUs } = this.#client.settings;
    const onResponse = this.onRequest?.(findCoordinatorApi.name, body);
    connection.send(findCoordinatorApi, version, body, metadataTimeoutUs, (response) => {
      if (!this.#closed) onResponse?.(response);
      if (response === null) connection.noteFailure();
      const answer = response === null ? null : coordinatorIn(response);
      const isFound = answer !== null && answer.errorCode === errorCode.none;
      this.#found(isFound ? endpointOf({ host: answer.host, port: answer.port }) : null);
    });
  }

  #found(coordinator: Endpoint | null): void {
    this.#looking = false;
    this.#coordinator = coordinator;
    const callbacks = this.#whenFound;
    this.#whenFound = [];
    if (this.#closed) return;
    for (const callback of callbacks) callback(coordinator);
  }
}

function sendOn<A extends Api>(
  connection: BrokerConnection,
  api: A,
  body: RequestInput<A>,
  options: LinkOptions,
  settle: OnAnswer<A>,
  fail: (failure: LinkFailure) => void,
): void {
  const newest = connection.version(api, options.minVersion);
  if (newest < 0) {
    fail('unsupported-version');
    return;
  }
  const version = Math.min(newest, options.maxVersion ?? newest);
  connection.send(api, version, body, options.timeoutUs, (response, failure) => {
    if (failure !== null) connection.noteFailure();
    const wasNotSent = failure === 'refused' || failure === 'connect-timeout';
    settle(response, failure === null ? null : wasNotSent ? 'not-sent' : 'no-answer');
  });
}
