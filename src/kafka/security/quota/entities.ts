/** Which quota applies to a client, and who shares it. */
import { entityKey, type SecurityImage } from '../../metadata/security-image.ts';

export const clientQuotas = [
  'producer_byte_rate',
  'consumer_byte_rate',
  'request_percentage',
  'controller_mutation_rate',
] as const;
export const connectionQuota = 'connection_creation_rate';
export type ClientQuota = (typeof clientQuotas)[number];

export const entityTypes: readonly string[] = ['user', 'client-id', 'ip'];

export interface Limit {
  readonly perSecond: number;
  /** The same for all clients that share the quota. */
  readonly sharedBy: string;
}

/** A name, null for the default entity, or undefined if the entity has no such part. */
type Part = string | null | undefined;

function configured(
  image: SecurityImage,
  quota: string,
  parts: Record<string, Part>,
): number | undefined {
  const entity = Object.entries(parts).flatMap(([entityType, entityName]) =>
    entityName === undefined ? [] : { entityType, entityName },
  );
  return image.quotas.get(entityKey(entity))?.values.get(quota);
}

/** The most specific entity wins: the user before the client id, and a name before the default. */
export function clientLimit(
  image: SecurityImage,
  quota: ClientQuota,
  user: string,
  clientId: string,
): Limit | null {
  for (const ofUser of [user, null, undefined]) {
    for (const ofClient of [clientId, null, undefined]) {
      const perSecond = configured(image, quota, { user: ofUser, 'client-id': ofClient });
      if (perSecond === undefined) continue;
      const shared = [quota, ofUser !== undefined && user, ofClient !== undefined && clientId];
      return { perSecond, sharedBy: JSON.stringify(shared) };
    }
  }
  return null;
}

export function connectionLimit(image: SecurityImage, ip: string): Limit | null {
  const perSecond =
    configured(image, connectionQuota, { ip }) ?? configured(image, connectionQuota, { ip: null });
  return perSecond === undefined ? null : { perSecond, sharedBy: ip };
}
