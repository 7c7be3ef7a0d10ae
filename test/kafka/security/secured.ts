/** A simulated cluster whose listeners require SASL, and connections to it. */
import { saslHandshakeApi } from '../../../src/kafka/protocol/apis/17-sasl-handshake.ts';
import { createAclsApi } from '../../../src/kafka/protocol/apis/30-create-acls.ts';
import { saslAuthenticateApi } from '../../../src/kafka/protocol/apis/36-sasl-authenticate.ts';
import type { Api, RequestInput, ResponseOf } from '../../../src/kafka/protocol/schema.ts';
import type { Channel } from '../../../src/kafka/rpc/contract.ts';
import {
  type Acl,
  clusterName,
  operation,
  pattern,
  permission,
  resource,
} from '../../../src/kafka/security/acl/model.ts';
import {
  type SaslSettings,
  type SecurityConfig,
  saslMechanisms,
  unsignedTokens,
} from '../../../src/kafka/security/config.ts';
import { utf8 } from '../../../src/kafka/security/sasl/encoding.ts';
import { passwordVerifier } from '../../../src/kafka/security/sasl/scram-keys.ts';
import { type ClusterOptions, TestCluster } from '../broker/cluster.ts';

export const password = 'open-sesame';
export const ports = { broker: 9092, controller: 9093 };

export function securityOf(
  users: readonly string[],
  more: Partial<SecurityConfig> = {},
  own: Partial<SaslSettings> = {},
): SecurityConfig {
  const sasl = {
    isRequired: true,
    mechanisms: saslMechanisms,
    maxReauthMs: {},
    plainUsers: [],
    tokens: unsignedTokens,
    ...own,
  };
  const verifiers = [1, 2].map((mechanism) =>
    passwordVerifier(password, { mechanism, salt: utf8('salt'), iterations: 2 }),
  );
  return {
    listeners: new Map(['PLAINTEXT', 'CONTROLLER'].map((name) => [name, { sasl }])),
    users: users.flatMap((name) => verifiers.map((verifier) => ({ name, ...verifier }))),
    authorizer: null,
    nodeSecret: 'the secret of the nodes',
    ...more,
  };
}

/** `acl('alice', 'read topic orders')`. A name that ends with `*` is a prefix, `!` denies. */
export function acl(user: string, right: string, host = '*'): Acl {
  const [, denies, what, type, name = clusterName] = /^(!?)(\w+) (\w+)(?: (.+))?$/.exec(right)!;
  const isPrefix = name.length > 1 && name.endsWith('*');
  return {
    resourceType: resource[type as keyof typeof resource],
    resourceName: isPrefix ? name.slice(0, -1) : name,
    patternType: isPrefix ? pattern.prefixed : pattern.literal,
    principal: `User:${user}`,
    host,
    operation: operation[what as keyof typeof operation],
    permissionType: denies ? permission.deny : permission.allow,
  };
}

export const plainToken = (user: string, given = password): Uint8Array =>
  utf8(`\0${user}\0${given}`);

export class Peer {
  readonly #cluster: TestCluster;
  readonly channel: Channel;

  constructor(cluster: TestCluster, port = ports.broker) {
    this.#cluster = cluster;
    this.channel = cluster.connect(1, port);
  }

  /** The response, or `disconnected`. */
  async call<A extends Api>(
    api: A,
    version: number,
    body: RequestInput<A>,
  ): Promise<ResponseOf<A>> {
    const results: unknown[] = [];
    this.channel.send(api, version, body, 50_000_000, (response, failure) =>
      results.push(response ?? failure),
    );
    await this.#cluster.until(api.name, () => results.length > 0);
    return results[0] as ResponseOf<A>;
  }

  handshake(mechanism: string) {
    return this.call(saslHandshakeApi, 1, { mechanism });
  }

  token(token: string | Uint8Array) {
    return this.call(saslAuthenticateApi, 2, {
      authBytes: typeof token === 'string' ? utf8(token) : token,
    });
  }

  async login(user: string, given = password) {
    await this.handshake('PLAIN');
    return this.token(plainToken(user, given));
  }
}

export async function securedCluster(security: SecurityConfig, options: ClusterOptions = {}) {
  const settings = {
    offsetsTopicNumPartitions: 1,
    offsetsTopicReplicationFactor: 1,
    transactionStateLogNumPartitions: 1,
    transactionStateLogReplicationFactor: 1,
    transactionStateLogMinIsr: 1,
    groupInitialRebalanceDelayMs: 0,
  };
  const cluster = new TestCluster({ brokers: [1], settings, security, ...options });
  await cluster.allBrokersLive();
  await cluster.createTopic('orders', 1, cluster.brokers.length);
  await cluster.leaderOf('orders', 0);
  return {
    cluster,
    async as(user: string, port = ports.broker): Promise<Peer> {
      const peer = new Peer(cluster, port);
      const { errorCode } = await peer.login(user);
      if (errorCode !== 0) throw new Error(`${user} cannot log in: ${errorCode}`);
      return peer;
    },
    async grant(creations: readonly Acl[]): Promise<void> {
      const { results } = await cluster.call(1, createAclsApi, 3, { creations });
      if (results.some(({ errorCode }) => errorCode !== 0))
        throw new Error(JSON.stringify(results));
    },
  };
}

/** The distinct error codes of a response, without NONE. */
export function errorsIn(value: unknown): number[] {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return [];
  const codes = Object.entries(value).flatMap(([name, one]) =>
    /^(partitionE|e)rrorCode$/.test(name) ? [one] : errorsIn(one),
  );
  return [...new Set(codes)].filter((code) => code !== 0);
}
