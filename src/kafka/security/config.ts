/** How a node authenticates and authorizes its clients. It holds verifiers, never passwords. */
import type { TlsOptions } from '../../host/network.ts';
import type { SecurityRecord } from '../metadata/security-image.ts';

export const saslMechanisms = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER'] as const;
export type SaslMechanism = (typeof saslMechanisms)[number];

export interface SecurityConfig {
  /** By listener name. A listener without an entry has neither SASL nor TLS. */
  readonly listeners: ReadonlyMap<string, ListenerSecurity>;
  /** Users of the configuration. A credential in the metadata log takes precedence. */
  readonly users: readonly ConfiguredUser[];
  readonly authorizer: AuthorizerSettings | null;
  /** With it, nodes prove to each other that they belong to the cluster. */
  readonly nodeSecret?: string;
  readonly quotaWindow?: QuotaWindow;
  /** The ACLs and quotas of a new cluster. */
  readonly bootstrap?: readonly SecurityRecord[];
  readonly trial?: TrialSecurity;
}

export interface ListenerSecurity {
  readonly sasl?: SaslSettings;
  readonly tls?: TlsOptions;
  /** Maps the subject of a certificate to a user name; null if no rule matches. */
  readonly userOfSubject?: (subject: string) => string | null;
}

export interface SaslSettings {
  /** If false, clients may skip SASL. */
  readonly isRequired: boolean;
  readonly mechanisms: readonly SaslMechanism[];
  /** `connections.max.reauth.ms` by mechanism; 0 or absent means no limit. */
  readonly maxReauthMs: Readonly<Partial<Record<SaslMechanism, number>>>;
  /** The users of this listener's PLAIN login module, beside all SCRAM users. */
  readonly plainUsers: readonly ConfiguredUser[];
  readonly tokens: TokenSettings;
}

/** What SCRAM stores in place of a password (RFC 5802). */
export interface Verifier {
  /** 1 is SHA-256, and 2 is SHA-512. */
  readonly mechanism: number;
  readonly salt: Uint8Array;
  readonly iterations: number;
  readonly storedKey: Uint8Array;
  readonly serverKey: Uint8Array;
}

export interface ConfiguredUser extends Verifier {
  readonly name: string;
}

export type Claims = Readonly<Record<string, unknown>>;

export interface TokenSettings {
  readonly principalClaim: string;
  readonly clockSkewMs: number;
  readonly issuer?: string;
  readonly audiences?: readonly string[];
  /** Verifies a signed token. If absent, only unsigned tokens are accepted, as in Kafka. */
  readonly verify?: (token: string) => Promise<Claims>;
  /** A trial has no keys. It checks the claims of a token, signed or not. */
  readonly ignoresSignature?: boolean;
}

export interface AuthorizerSettings {
  readonly superUsers: readonly string[];
  readonly allowEveryoneIfNoAclFound: boolean;
}

export interface QuotaWindow {
  readonly samples: number;
  readonly sampleMs: number;
}

/** What a simulation knows and a real broker cannot. Machines are named by host. */
export interface TrialSecurity {
  /** The nodes and built-in clients. They need no credentials, and no ACL or quota applies. */
  isTrusted(host: string): boolean;
  /** If set, any credentials are accepted. It returns the key that a client derived for a salt. */
  readonly saltedPassword?: (salt: Uint8Array) => Uint8Array | undefined;
  isRevoked(host: string): boolean;
  /** Increases when the sessions of a machine expire. */
  sessionEpoch(host: string): number;
  /** A connection is closed because its session is of an earlier epoch. */
  expired(host: string): void;
  rejected(host: string, what: string): void;
}

export const unsignedTokens: TokenSettings = { principalClaim: 'sub', clockSkewMs: 0 };

export const noSecurity: SecurityConfig = { listeners: new Map(), users: [], authorizer: null };
