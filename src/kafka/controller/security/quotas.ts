/** AlterClientQuotas. The changes of one entity apply together or not at all. */

import type { MetadataRecord } from '../../metadata/records.ts';
import { entityKey, type QuotaEntity } from '../../metadata/security-image.ts';
import type { alterClientQuotasApi } from '../../protocol/apis/49-alter-client-quotas.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { RequestOf, ResponseInput } from '../../protocol/schema.ts';
import { clientQuotas, connectionQuota, entityTypes } from '../../security/quota/entities.ts';
import { type Decision, excessive, isExcessive, noRecords } from '../decision.ts';
import type { Tenure } from '../tenure.ts';

type Api = typeof alterClientQuotasApi;
type Entry = RequestOf<Api>['entries'][number];

function entityProblem(entity: QuotaEntity): string | null {
  const types = new Set(entity.map(({ entityType }) => entityType));
  if (types.size === 0 || types.size < entity.length)
    return 'An entity needs one name of each of its types.';
  for (const { entityType, entityName } of entity) {
    if (!entityTypes.includes(entityType)) return `Unknown entity type ${entityType}.`;
    if (entityName === '') return `The name of the ${entityType} is empty.`;
    if (entityType !== 'ip') continue;
    if (types.size > 1) return 'An ip cannot be combined with a user or client id.';
    if (!/^([\d.]+|[\da-f:]*:[\da-f:.]*)$/i.test(entityName ?? '0'))
      return `${entityName} is not an IP address.`;
  }
  return null;
}

function opsProblem({ entity, ops }: Entry): string | null {
  const keys: readonly string[] = entity[0]?.entityType === 'ip' ? [connectionQuota] : clientQuotas;
  if (new Set(ops.map(({ key }) => key)).size < ops.length) return 'A quota is named twice.';
  for (const { key, value, remove } of ops) {
    if (remove) continue;
    if (!keys.includes(key)) return `Unknown quota ${key}. This entity takes ${keys.join(', ')}.`;
    if (!(value > 0)) return `Quota ${key} must be greater than 0`;
    const most =
      key === connectionQuota
        ? 0x7fff_ffff
        : key.endsWith('byte_rate')
          ? 9.223372036854776e18
          : null;
    if (most !== null && (value > most || !Number.isInteger(value)))
      return `${key} must be a whole number up to ${most}.`;
  }
  return null;
}

export function alterQuotas(
  { image }: Tenure,
  { entries, validateOnly }: RequestOf<Api>,
): Decision<ResponseInput<Api>> {
  const byEntity = new Map<string, Entry & { readonly problem: string | null }>();
  for (const entry of entries) {
    const key = entityKey(entry.entity);
    const problem = byEntity.has(key)
      ? 'The entity is named twice.'
      : (entityProblem(entry.entity) ?? opsProblem(entry));
    byEntity.set(key, { ...entry, problem });
  }
  const records = [...byEntity].flatMap(([name, { entity, ops, problem }]): MetadataRecord[] => {
    const values = image.security.quotas.get(name)?.values;
    const changes = ops.filter(
      ({ key, value, remove }) => values?.get(key) !== (remove ? undefined : value),
    );
    return problem === null
      ? changes.map((op) => ({ type: 'client-quota', body: { entity, ...op } }))
      : [];
  });
  const isRefused = isExcessive(records);
  const results = [...byEntity.values()].map(({ entity, problem }) => {
    if (isRefused) return { entity, errorCode: excessive.code, errorMessage: excessive.message };
    return {
      entity,
      errorCode: problem === null ? errorCode.none : errorCode.invalidRequest,
      errorMessage: problem,
    };
  });
  return {
    records: validateOnly || isRefused ? noRecords : records,
    response: { entries: results },
  };
}
