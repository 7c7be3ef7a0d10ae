/** The commands that the simulated machine handles itself: discovery, logins and users. */
import type { Timestamp } from 'bson';
import type { Host } from '../../host/host.ts';
import { readEnvFiles } from '../../node-runtime/process/env-files.ts';
import type { DependencyTrial } from '../../services/context/dependency.ts';
import type { Client } from '../../services/lock-step/server.ts';
import type { Document } from './bson.ts';
import { login, salt } from './login.ts';
import { port } from './options.ts';
import { nameOf } from './wire.ts';

const accepted =
  /^(ping|logout|(end|refresh|kill)Sessions|(create|update|drop)(User|Role)|grantRolesToUser)$/;

export class Greeter {
  maxWireVersion = 0;
  clusterTime!: Timestamp;
  readonly #trial: DependencyTrial;
  readonly #given: string | undefined;
  readonly #keys = new Set<string>();
  /** By service that has connected: whether it has sent more than `hello`. */
  readonly #greeted = new Map<string, boolean>();

  constructor(trial: DependencyTrial, replicaSet: string | undefined) {
    this.#trial = trial;
    this.#given = replicaSet;
  }

  onKeyDerived(given: Uint8Array, key: Uint8Array): void {
    if (salt.equals(given)) this.#keys.add(Buffer.from(key).toString('hex'));
  }

  /** A driver that expects another replica set fails with this reason in its error. */
  get rejection(): string | null {
    const rejecting = this.#trial.context.processes.all.find(
      ({ service, error, loggedError }) =>
        this.#greeted.get(service) === false &&
        /Server selection timed out|ReplicaSetNoPrimary/.test(`${error} ${loggedError?.text}`),
    );
    if (rejecting === undefined) return null;
    return `${rejecting.service} never accepted this server. If its URL has replicaSet=<name>, set mongodb({ replicaSet })`;
  }

  /** Returns the handler for one connection. It returns undefined for the real server's commands. */
  accept({ peer }: Client, host: Host): (command: Document) => Document | undefined {
    const { context, originOf } = this.#trial;
    const logIn = login(this.#keys, () =>
      this.#passwordsOf(context.processes.of(originOf(peer))?.service ?? ''),
    );
    return (command) => {
      const name = nameOf(command);
      const isHello = /^(hello|ismaster)$/i.test(name);
      const service = context.processes.of(originOf(peer))?.service ?? '';
      this.#greeted.set(service, !isHello || this.#greeted.get(service) === true);
      if (isHello) return { ...this.#hello(service, host), ...this.#timesFor(command) };
      if (name.startsWith('sasl')) return logIn(command);
      if (name === 'replSetInitiate')
        return { ok: 0, errmsg: 'already initialized', code: 23, codeName: 'AlreadyInitialized' };
      return accepted.test(name) ? { ok: 1, ...this.#timesFor(command) } : undefined;
    };
  }

  /** A service can start a change stream at them. A driver's own `hello` has no session. */
  #timesFor({ lsid }: Document): Document {
    const { clusterTime } = this;
    const signature = { hash: new Uint8Array(20), keyId: 0n };
    return lsid ? { operationTime: clusterTime, $clusterTime: { clusterTime, signature } } : {};
  }

  /** Without `topologyVersion`, a driver polls on its own timer, which is virtual. */
  #hello(service: string, { clock }: Host): Document {
    const me = `${this.#trial.name}:${port}`;
    return {
      ismaster: true,
      isWritablePrimary: true,
      helloOk: true,
      secondary: false,
      setName: this.#given ?? this.#nameInUrlOf(service),
      hosts: [me],
      primary: me,
      me,
      maxBsonObjectSize: 16 << 20,
      // Each command is encoded again as one document.
      maxMessageSizeBytes: 16 << 20,
      maxWriteBatchSize: 100_000,
      localTime: new Date(clock.wallMs()),
      logicalSessionTimeoutMinutes: 30,
      connectionId: 1,
      minWireVersion: 0,
      maxWireVersion: this.maxWireVersion,
      saslSupportedMechs: ['SCRAM-SHA-1', 'SCRAM-SHA-256'],
      ok: 1,
    };
  }

  /** Those of a real process, in URLs and in variables with such a name. */
  #passwordsOf(service: string): string[] {
    const { command, env, envFiles = [] } = this.#trial.context.machines[service] ?? {};
    const all = Object.entries(command ? { ...readEnvFiles(envFiles), ...env } : {}).flatMap(
      ([name, value]) => {
        const inUrl = /^mongodb:\/\/[^:/]*:(.*)@/.exec(value)?.[1];
        if (inUrl === undefined) return /PASS|PWD/i.test(name) ? value : [];
        return new URLSearchParams(`p=${inUrl.replace(/[+&]/g, encodeURIComponent)}`).get('p')!;
      },
    );
    return [...new Set(all)].slice(0, 8);
  }

  /** A driver does not send the name that it expects. */
  #nameInUrlOf(service: string): string {
    const { env, envFiles = [] } = this.#trial.context.machines[service] ?? {};
    const values = Object.values({ ...readEnvFiles(envFiles), ...env }).join('\n');
    return /[?&]replicaSet=([^&\s]+)/.exec(values)?.[1] ?? 'rs0';
  }
}
