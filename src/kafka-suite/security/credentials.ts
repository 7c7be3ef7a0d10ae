/**
 * The security of one trial: the brokers' configuration, and the state of the services' credentials
 * that faults change. Only services on the simulated Node runtime authenticate.
 */
import { getOrCreate } from '../../base/collections.ts';
import {
  type ConfiguredUser,
  type SaslSettings,
  type SecurityConfig,
  saslMechanisms,
  type TrialSecurity,
  unsignedTokens,
} from '../../kafka/security/config.ts';
import { toBase64, utf8 } from '../../kafka/security/sasl/encoding.ts';
import {
  minIterations,
  passwordVerifier,
  scramMechanisms,
} from '../../kafka/security/sasl/scram-keys.ts';
import { securityRecords } from './records.ts';
import type { ScenarioSecurity } from './schema.ts';

/** The credentials of one machine. */
export interface MachineCredentials {
  /** Sessions of an earlier epoch have expired. */
  epoch: number;
  /** The number of active faults that revoke them. */
  revocations: number;
  sessionsExpired: number;
  loginsRejected: number;
}

/** Deriving a verifier takes tens of milliseconds, so the trials of a scenario share them. */
const derived = new WeakMap<object, readonly ConfiguredUser[]>();

function usersOf({ users }: Partial<ScenarioSecurity>): readonly ConfiguredUser[] {
  if (users === undefined) return [];
  const verifiers =
    derived.get(users) ??
    Object.entries(users).flatMap(([name, password]) =>
      Object.values(scramMechanisms).map((mechanism) => ({
        name,
        ...passwordVerifier(password, {
          mechanism,
          salt: utf8(`salt of ${name}`),
          iterations: minIterations,
        }),
      })),
    );
  derived.set(users, verifiers);
  return verifiers;
}

function saslOf({ users, mechanisms, maxReauthMs }: Partial<ScenarioSecurity>): SaslSettings {
  return {
    isRequired: (users ?? mechanisms) !== undefined,
    mechanisms:
      mechanisms ?? saslMechanisms.filter((name) => users === undefined || name !== 'OAUTHBEARER'),
    maxReauthMs: Object.fromEntries(saslMechanisms.map((name) => [name, maxReauthMs ?? 0])),
    plainUsers: [],
    tokens: { ...unsignedTokens, ignoresSignature: true },
  };
}

type SecuredClients = Pick<TrialSecurity, 'isTrusted' | 'rejected'>;

const mostKeys = 1_000;

export class Credentials {
  readonly config: SecurityConfig;
  readonly #clients: SecuredClients;
  readonly #machines = new Map<string, MachineCredentials>();
  /** By salt. */
  readonly #keys = new Map<string, Uint8Array>();

  constructor(security: ScenarioSecurity | undefined, clients: SecuredClients) {
    this.#clients = clients;
    const sasl = saslOf(security ?? {});
    this.config = {
      listeners: new Map([
        ['PLAINTEXT', { sasl }],
        ['CONTROLLER', { sasl }],
      ]),
      users: usersOf(security ?? {}),
      authorizer: security?.acls ? { superUsers: [], allowEveryoneIfNoAclFound: false } : null,
      bootstrap: security === undefined ? [] : securityRecords(security),
      trial: this.#hooks(!sasl.isRequired),
    };
  }

  of(machine: string): MachineCredentials {
    return getOrCreate(this.#machines, machine, () => ({
      epoch: 0,
      revocations: 0,
      sessionsExpired: 0,
      loginsRejected: 0,
    }));
  }

  /** A service has run PBKDF2. With its key a broker can complete SCRAM for any password. */
  keyDerived(salt: Uint8Array, key: Uint8Array): void {
    if (this.#keys.size === mostKeys) this.#keys.delete(this.#keys.keys().next().value!);
    this.#keys.set(toBase64(salt), Uint8Array.from(key));
  }

  #hooks(acceptsAny: boolean): TrialSecurity {
    return {
      ...this.#clients,
      ...(acceptsAny && { saltedPassword: (salt) => this.#keys.get(toBase64(salt)) }),
      isRevoked: (host) => {
        const credentials = this.of(host);
        if (credentials.revocations > 0) credentials.loginsRejected += 1;
        return credentials.revocations > 0;
      },
      sessionEpoch: (host) => this.of(host).epoch,
      expired: (host) => {
        this.of(host).sessionsExpired += 1;
      },
    };
  }
}
