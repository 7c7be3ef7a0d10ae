/** SASL, ACLs, SCRAM credentials and client quotas. */

import { metadataApi } from '../../../src/kafka/protocol/apis/03-metadata.ts';
import { saslHandshakeApi } from '../../../src/kafka/protocol/apis/17-sasl-handshake.ts';
import { deleteTopicsApi } from '../../../src/kafka/protocol/apis/20-delete-topics.ts';
import { describeAclsApi } from '../../../src/kafka/protocol/apis/29-describe-acls.ts';
import { createAclsApi } from '../../../src/kafka/protocol/apis/30-create-acls.ts';
import { deleteAclsApi } from '../../../src/kafka/protocol/apis/31-delete-acls.ts';
import { saslAuthenticateApi } from '../../../src/kafka/protocol/apis/36-sasl-authenticate.ts';
import { describeClientQuotasApi } from '../../../src/kafka/protocol/apis/48-describe-client-quotas.ts';
import { alterClientQuotasApi } from '../../../src/kafka/protocol/apis/49-alter-client-quotas.ts';
import { describeUserScramCredentialsApi } from '../../../src/kafka/protocol/apis/50-describe-user-scram-credentials.ts';
import { alterUserScramCredentialsApi } from '../../../src/kafka/protocol/apis/51-alter-user-scram-credentials.ts';
import { describeClusterApi } from '../../../src/kafka/protocol/apis/60-describe-cluster.ts';
import { describeTopicPartitionsApi } from '../../../src/kafka/protocol/apis/75-describe-topic-partitions.ts';
import { apis } from '../../../src/kafka/protocol/apis.ts';
import { encodeRequest } from '../../../src/kafka/protocol/message.ts';
import { utf8 } from '../../../src/kafka/security/sasl/encoding.ts';
import { defaultsOf } from '../../../test/kafka/protocol/arbitraries.ts';
import { requirements } from '../../../test/kafka/security/rights.ts';
import { acl, plainToken } from '../../../test/kafka/security/secured.ts';
import { Group, step, versionsOf } from '../dialogue.ts';
import { expectedIds } from './cluster.ts';

const handshake = (mechanism: string): Uint8Array =>
  encodeRequest(saslHandshakeApi, 1, 1, null, { mechanism }).slice();
export const login = (user: string): Uint8Array[] => [
  handshake('PLAIN'),
  encodeRequest(saslAuthenticateApi, 1, 2, null, {
    authBytes: plainToken(user, 'password'),
  }).slice(),
];

function secured(name: string): Group {
  const group = new Group(name);
  group.isSecured = true;
  return group;
}

const anyAcl = {
  resourceType: 1,
  resourceName: null,
  patternType: 1,
  principal: null,
  host: null,
  operation: 1,
  permissionType: 1,
};

export function withoutAuthorizer(): Group {
  const g = new Group('Security: not configured');
  for (const v of versionsOf(createAclsApi)) {
    g.ask(createAclsApi, v, 'no authorizer', { creations: [acl('a', 'read topic t')] });
    g.ask(deleteAclsApi, v, 'no authorizer', { filters: [anyAcl] });
    g.ask(describeAclsApi, v, 'no authorizer', anyAcl);
  }
  for (const v of versionsOf(saslHandshakeApi))
    g.ask(saslHandshakeApi, v, 'no SASL', { mechanism: 'PLAIN' });
  for (const v of versionsOf(saslAuthenticateApi))
    g.ask(saslAuthenticateApi, v, 'no SASL', { authBytes: utf8('x') });
  return g;
}

export function saslExchanges(): Group {
  const g = secured('Security: SASL');
  // The probe would be unread when the connection closes, and the reset could drop the response.
  const failing = (...sasl: Uint8Array[]) => ({ sasl, withoutProbe: true });
  expectedIds(g, 'before SASL', { sasl: [], withoutProbe: true, patienceMs: 500 });
  expectedIds(g, 'after SASL', { sasl: login('nobody') });
  g.ask(metadataApi, 9, 'before SASL', { topics: [] }, failing());
  g.ask(
    metadataApi,
    9,
    'within the exchange',
    { topics: [{ name: 't' }] },
    failing(handshake('PLAIN')),
  );
  g.ask(metadataApi, 9, 'after SASL', { topics: [] }, { sasl: login('nobody') });
  g.ask(
    saslHandshakeApi,
    1,
    'a mechanism that is not enabled',
    { mechanism: 'SCRAM-SHA-512' },
    failing(),
  );
  g.ask(saslHandshakeApi, 1, 'twice', { mechanism: 'PLAIN' }, failing(handshake('PLAIN')));
  g.ask(saslHandshakeApi, 1, 'after SASL', { mechanism: 'PLAIN' }, { sasl: login('nobody') });
  for (const v of versionsOf(saslAuthenticateApi)) {
    const ask = (what: string, token: string, options: object) =>
      g.ask(saslAuthenticateApi, v, what, { authBytes: utf8(token) }, options);
    const plain = failing(handshake('PLAIN'));
    ask('PLAIN', '\0nobody\0password', { sasl: plain.sasl });
    ask('without a handshake', '\0nobody\0password', failing());
    ask('after SASL', '\0nobody\0password', { sasl: login('nobody') });
    for (const token of [
      '\0nobody\0wrong',
      '\0stranger\0password',
      'writer\0nobody\0password',
      '\0\0password',
      '\0nobody\0',
      'nobody',
    ]) {
      ask(`PLAIN ${JSON.stringify(token)}`, token, plain);
    }
    for (const token of ['n,,n=stranger,r=abc', 'nonsense'])
      ask(`SCRAM ${token}`, token, failing(handshake('SCRAM-SHA-256')));
  }
  return g;
}

/** Each API with the resources of the rights table, from users who lack some or all rights. */
export function missingRights(): Group {
  const g = secured('Security: missing rights');
  g.topic('orders', { partitions: 1 });
  g.topic('doomed', { partitions: 1 });
  const rights = {
    viewer: ['describe topic *', 'describe group *', 'describe transactionalId *'],
    writer: ['all group *', 'all transactionalId *'],
  };
  const creations = Object.entries(rights).flatMap(([user, all]) =>
    all.map((right) => acl(user, right)),
  );
  g.prepare(createAclsApi, 3, { creations });
  const tableFor = (topicId: string, wallMs: number) =>
    requirements(topicId, wallMs) as Record<string, readonly (readonly unknown[])[]>;
  for (const api of apis) {
    if (
      /^(Vote|.*QuorumEpoch|AlterPartition|FetchSnapshot|Broker.*|Allocate.*|Assign.*)$/.test(
        api.name,
      )
    )
      continue;
    for (const [row, [needs, , range = {}]] of (tableFor('', 0)[api.name] ?? []).entries()) {
      const { since = api.minVersion, until = api.maxVersion } = range as Record<string, number>;
      const wanted = needs as string[];
      const lacks = {
        nobody: true,
        viewer: wanted.some((right) => !/^describe (topic|group|trans)/.test(right)),
        writer: wanted.length > 1 && wanted.some((right) => / topic /.test(right)),
      };
      for (const v of new Set([since, until])) {
        for (const [user] of Object.entries(lacks).filter(([, isDenied]) => isDenied)) {
          const body = ({ id, startMs }: { id(topic: string): string; startMs: number }) => ({
            ...defaultsOf(api.request.fields),
            ...(tableFor(id('orders'), startMs)[api.name]![row]![1] as object),
          });
          g.ask(api, v, `${user} without ${wanted.join(', ')}`, body, {
            sasl: login(user),
            coordinatorOf: / group (\w+)/.exec(wanted.join())?.[1] ?? 'g',
          });
        }
      }
    }
  }
  for (const user of ['nobody', 'viewer']) {
    const options = { sasl: login(user), only: ['orders', 'doomed'] };
    g.ask(
      metadataApi,
      10,
      `all topics as ${user}`,
      {
        topics: null,
        includeTopicAuthorizedOperations: true,
        includeClusterAuthorizedOperations: true,
      },
      options,
    );
    g.ask(
      metadataApi,
      12,
      `by id as ${user}`,
      ({ id }) => ({ topics: [{ name: null, topicId: id('orders') }] }),
      { sasl: login(user) },
    );
    g.ask(describeTopicPartitionsApi, 0, `all topics as ${user}`, { topics: [] }, options);
    g.ask(
      describeClusterApi,
      1,
      `as ${user}`,
      { includeClusterAuthorizedOperations: true },
      { sasl: login(user) },
    );
    g.ask(
      deleteTopicsApi,
      6,
      `by id as ${user}`,
      ({ id }) => ({ topics: [{ name: null, topicId: id('doomed') }], timeoutMs: 1000 }),
      { sasl: login(user) },
    );
    g.ask(
      deleteTopicsApi,
      5,
      `an unknown topic as ${user}`,
      { topicNames: ['none'], timeoutMs: 1000 },
      { sasl: login(user) },
    );
  }
  return g;
}

export function securityAdmin(): Group {
  const g = secured('Security: ACLs, users and quotas');
  const later = { afterMs: 700 };
  for (const v of versionsOf(createAclsApi)) {
    const own = acl(`u${v}`, 'read topic shop*');
    const ofUser = { ...anyAcl, principal: own.principal };
    g.talk(`ACLs v${v}: created twice, described and deleted`, [
      step(createAclsApi, v, { creations: [own, own] }),
      step(describeAclsApi, v, { ...ofUser, patternType: 2, resourceName: 'shop-eu' }, later),
      step(describeAclsApi, v, { ...ofUser, patternType: 3 }),
      step(deleteAclsApi, v, { filters: [ofUser, ofUser, { ...ofUser, host: 'none' }] }),
      step(describeAclsApi, v, ofUser, later),
    ]);
    const changes = [
      { resourceName: '' },
      { principal: 'alice' },
      { resourceType: 4 },
      { resourceType: 1 },
      { patternType: 2 },
      { operation: 1 },
      { operation: 0 },
      { permissionType: 9 },
    ];
    for (const change of changes)
      g.ask(createAclsApi, v, JSON.stringify(change), { creations: [{ ...own, ...change }] });
    g.ask(describeAclsApi, v, 'an unknown operation', { ...anyAcl, operation: 99 });
    g.ask(deleteAclsApi, v, 'an unknown operation', { filters: [{ ...ofUser, operation: 99 }] });
  }
  credentials(g, later);
  for (const v of versionsOf(alterClientQuotasApi)) quotas(g, v, later);
  return g;
}

function credentials(g: Group, later: object): void {
  const user = {
    name: 'dave',
    mechanism: 1,
    iterations: 4096,
    salt: utf8('salt'),
    saltedPassword: new Uint8Array(32),
  };
  const alter = (deletions: (typeof user)[], upsertions: (typeof user)[]) =>
    step(alterUserScramCredentialsApi, 0, { deletions, upsertions });
  const describe = (...names: string[]) =>
    step(describeUserScramCredentialsApi, 0, { users: names.map((name) => ({ name })) }, later);
  g.talk('SCRAM credentials: set, described and deleted', [
    alter([], [user]),
    describe(),
    describe('dave', 'dave'),
    alter([user], []),
    describe('dave'),
    alter([user], []),
  ]);
  for (const change of [
    { name: '' },
    { mechanism: 3 },
    { iterations: 4095 },
    { iterations: 16_385 },
  ]) {
    g.talk(`SCRAM credentials: ${JSON.stringify(change)}`, [alter([], [{ ...user, ...change }])]);
  }
  g.talk('SCRAM credentials: one user twice', [alter([], [user, { ...user, mechanism: 2 }])]);
}

function quotas(g: Group, v: number, later: object): void {
  const part = (entityType: string, entityName: string | null) => ({ entityType, entityName });
  const entity = [part('user', `q${v}`)];
  const op = { key: 'producer_byte_rate', value: 1000, remove: false };
  const alter = (entry: object, validateOnly = false) =>
    step(alterClientQuotasApi, v, { entries: [{ entity, ops: [op], ...entry }], validateOnly });
  const filter = (entityType: string, matchType: number, match: string | null) => ({
    entityType,
    matchType,
    match,
  });
  const describe = (...components: ReturnType<typeof filter>[]) =>
    step(describeClientQuotasApi, v, { components, strict: false }, later);
  const own = filter('user', 0, `q${v}`);
  g.talk(`Quotas v${v}: validated, set, described and removed`, [
    alter({}, true),
    describe(own),
    alter({}),
    describe(own),
    alter({ ops: [{ ...op, remove: true }] }),
    describe(own),
  ]);
  const entities = [
    [],
    [part('tenant', 'a')],
    [part('user', '')],
    [part('ip', '127.0.0.9')],
    [part('user', 'a'), part('ip', '127.0.0.9')],
  ];
  const ops = [[op, op], [{ ...op, value: 0 }], [{ ...op, value: 1.5 }], [{ ...op, key: 'other' }]];
  for (const entry of [
    ...entities.map((one) => ({ entity: one })),
    ...ops.map((one) => ({ ops: one })),
  ]) {
    g.talk(`Quotas v${v}: ${JSON.stringify(entry)}`, [alter(entry, true)]);
  }
  for (const components of [
    [own, own],
    [filter('tenant', 2, null)],
    [filter('user', 0, null)],
    [filter('user', 1, 'a')],
    [filter('user', 7, null)],
    [own, filter('ip', 2, null)],
  ]) {
    g.talk(`Quotas v${v}: the filter ${JSON.stringify(components)}`, [
      { ...describe(...components), afterMs: 0 },
    ]);
  }
}
