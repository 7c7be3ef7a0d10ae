/** Kafka's numbers for the parts of an ACL, and what a principal may do. */
export const operation = {
  any: 1,
  all: 2,
  read: 3,
  write: 4,
  create: 5,
  delete: 6,
  alter: 7,
  describe: 8,
  clusterAction: 9,
  describeConfigs: 10,
  alterConfigs: 11,
  idempotentWrite: 12,
  createTokens: 13,
  describeTokens: 14,
  twoPhaseCommit: 15,
} as const;

export const resource = {
  any: 1,
  topic: 2,
  group: 3,
  cluster: 4,
  transactionalId: 5,
  delegationToken: 6,
  user: 7,
} as const;

export const pattern = { any: 1, match: 2, literal: 3, prefixed: 4 } as const;
export const permission = { any: 1, deny: 2, allow: 3 } as const;

export type Operation = keyof typeof operation;
export type Resource = keyof typeof resource;

export const clusterName = 'kafka-cluster';
export const wildcard = '*';

export interface Acl {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly patternType: number;
  readonly principal: string;
  readonly host: string;
  readonly operation: number;
  readonly permissionType: number;
}

/** The rights of one connection, by the current ACLs. */
export interface Access {
  allows(operation: Operation, type: Resource, name: string): boolean;
  /** As `allows`, for something that the client asked for: a denial is logged. */
  demand(operation: Operation, type: Resource, name: string): boolean;
  /** Whether the operation is allowed on at least one resource of the type. */
  allowsAny(operation: Operation, type: Resource): boolean;
}
