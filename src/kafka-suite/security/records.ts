/** The metadata records for a scenario's ACLs and quotas. */
import { decodeUuid, uuidBytes } from '../../base/uuid.ts';
import type { SecurityRecord } from '../../kafka/metadata/security-image.ts';
import {
  type Acl,
  clusterName,
  operation,
  pattern,
  permission,
  resource,
  wildcard,
} from '../../kafka/security/acl/model.ts';
import type { ScenarioSecurity } from './schema.ts';

function aclsOf(entry: NonNullable<ScenarioSecurity['acls']>[number]): Acl[] {
  return (['topic', 'group', 'transactionalId', 'cluster'] as const).flatMap((type) => {
    const resourceName = type === 'cluster' ? entry.cluster && clusterName : entry[type];
    if (!resourceName) return [];
    return (['allow', 'deny'] as const).flatMap((effect) =>
      entry[effect].map((name) => ({
        resourceType: resource[type],
        resourceName,
        patternType: entry.prefixed && type !== 'cluster' ? pattern.prefixed : pattern.literal,
        principal: `User:${entry.user}`,
        host: wildcard,
        operation: operation[name],
        permissionType: permission[effect],
      })),
    );
  });
}

function idOf(index: number): string {
  const bytes = new Uint8Array(uuidBytes).fill(1);
  new DataView(bytes.buffer).setInt32(uuidBytes - 4, index);
  return decodeUuid(bytes, 0);
}

function quotaRecords(quota: ScenarioSecurity['quotas'][number]): SecurityRecord[] {
  const { user, clientId } = quota;
  const entity = [
    ...(user !== undefined || clientId === undefined
      ? [{ entityType: 'user', entityName: user ?? null }]
      : []),
    ...(clientId === undefined ? [] : [{ entityType: 'client-id', entityName: clientId }]),
  ];
  const values = {
    producer_byte_rate: quota.producerByteRate,
    consumer_byte_rate: quota.consumerByteRate,
    controller_mutation_rate: quota.controllerMutationRate,
  };
  return Object.entries(values).flatMap(([key, value]) =>
    value === undefined
      ? []
      : { type: 'client-quota', body: { entity, key, value, remove: false } },
  );
}

export const securityRecords = ({ acls = [], quotas }: ScenarioSecurity): SecurityRecord[] => [
  ...acls
    .flatMap(aclsOf)
    .map((acl, index): SecurityRecord => ({ type: 'acl', body: { ...acl, id: idOf(index) } })),
  ...quotas.flatMap(quotaRecords),
];
