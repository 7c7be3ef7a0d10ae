/** A scenario's `security`: the credentials, ACLs and quotas that its services meet. */
import * as z from 'zod';
import { dayMs } from '../../harness/scenario/scenario.ts';
import { saslMechanisms } from '../../kafka/security/config.ts';

const name = z.string().min(1).max(255);
const operations = z
  .array(
    z.enum([
      'all',
      'read',
      'write',
      'create',
      'delete',
      'alter',
      'describe',
      'describeConfigs',
      'alterConfigs',
      'idempotentWrite',
      'clusterAction',
    ]),
  )
  .max(11)
  .default([]);
const rate = z.int().min(1).optional();

const aclSchema = z
  .strictObject({
    /** A user name, or `*`. A service without SASL is `ANONYMOUS`. */
    user: name,
    /** The operations to allow. */
    allow: operations,
    /** The operations to deny, whatever other entries allow. */
    deny: operations,
    /** A topic name, or `*`. */
    topic: name.optional(),
    /** A group id, or `*`. */
    group: name.optional(),
    /** A transactional id, or `*`. */
    transactionalId: name.optional(),
    /** Whether the entry applies to the cluster resource. */
    cluster: z.boolean().default(false),
    /** Whether the names are prefixes. */
    prefixed: z.boolean().default(false),
  })
  .refine(({ allow, deny }) => allow.length + deny.length > 0, 'list operations in allow or deny')
  .refine(
    (acl) => acl.cluster || (acl.topic ?? acl.group ?? acl.transactionalId) !== undefined,
    'give a topic, group, transactionalId or cluster',
  );

const quotaSchema = z
  .strictObject({
    /** The user that it limits. Without `user` and `clientId`, it is the default for each user. */
    user: name.optional(),
    /** The client id that it limits. */
    clientId: name.optional(),
    /** Bytes per second to each broker. */
    producerByteRate: rate,
    /** Bytes per second from each broker. */
    consumerByteRate: rate,
    /** Partitions created or deleted per second. */
    controllerMutationRate: rate,
  })
  .refine(
    (quota) =>
      (quota.producerByteRate ?? quota.consumerByteRate ?? quota.controllerMutationRate) !==
      undefined,
    'give producerByteRate, consumerByteRate or controllerMutationRate',
  );

export const securitySchema = z.strictObject({
  /** Passwords by user name. With `users` or `mechanisms`, services must authenticate. */
  users: z
    .record(name, z.string().min(1).max(1_000))
    .refine((users) => Object.keys(users).length <= 32, 'give at most 32 users')
    .optional(),
  /** The enabled SASL mechanisms. With `users`, the default is PLAIN and both SCRAM mechanisms. */
  mechanisms: z.array(z.enum(saslMechanisms)).min(1).max(4).optional(),
  /** `connections.max.reauth.ms`: the lifetime of a SASL session. */
  maxReauthMs: z.int().min(1_000).max(dayMs).optional(),
  /** If given, services may do only what these entries allow. */
  acls: z.array(aclSchema).max(100).optional(),
  /** Client quotas. */
  quotas: z.array(quotaSchema).max(100).default([]),
});

export type ScenarioSecurity = z.output<typeof securitySchema>;

interface Secured {
  readonly security?: ScenarioSecurity | undefined;
  readonly machines: Readonly<
    Record<
      string,
      { readonly entry?: unknown; readonly command?: unknown; readonly image?: unknown }
    >
  >;
}

export function securityProblems({ security, machines }: Secured): string[] {
  if (security === undefined) return [];
  const { users, mechanisms, acls = [], quotas } = security;
  const problems: string[] = [];
  if (
    Object.values(machines).every(
      ({ entry, command, image }) => (entry ?? command ?? image) === undefined,
    )
  ) {
    problems.push(
      'security: it applies only to machines with an entry or a command: add one, or remove it',
    );
  }
  if (users === undefined && mechanisms?.some((mechanism) => mechanism !== 'OAUTHBEARER')) {
    problems.push('security.users: PLAIN and SCRAM need users: list them with their passwords');
  }
  if (users === undefined || mechanisms?.includes('OAUTHBEARER')) return problems;
  for (const [field, entries] of Object.entries({ acls, quotas })) {
    for (const [index, { user }] of entries.entries()) {
      if (user === undefined || Object.hasOwn(users, user) || (user === '*' && field === 'acls'))
        continue;
      problems.push(
        `security.${field}.${index}.user: it is not one of security.users: add it there`,
      );
    }
  }
  return problems;
}
