/** DescribeClientQuotas: the entities that match every component of a filter. */

import type { SecurityImage } from '../../metadata/security-image.ts';
import type { describeClientQuotasApi } from '../../protocol/apis/48-describe-client-quotas.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { RequestOf, ResponseInput } from '../../protocol/schema.ts';
import { entityTypes } from './entities.ts';

type Filter = RequestOf<typeof describeClientQuotasApi>;
type Response = ResponseInput<typeof describeClientQuotasApi>;

const matchType = { exact: 0, default: 1, any: 2 } as const;

const invalid = (errorMessage: string, code: number = errorCode.invalidRequest): Response => ({
  errorCode: code,
  errorMessage,
});

function filterProblem({ components }: Filter): Response | null {
  const types = new Set<string>();
  for (const { entityType, matchType: type, match } of components) {
    if (entityType === '' || types.has(entityType))
      return invalid('Each component needs an entity type of its own.');
    if (!entityTypes.includes(entityType)) {
      return invalid(`Unsupported entity type ${entityType}`, errorCode.unsupportedVersion);
    }
    if (type < matchType.exact || type > matchType.any)
      return invalid(`Unknown match type ${type}`);
    if ((type === matchType.exact) === (match === null))
      return invalid('A name is required for an exact match, and only there.');
    types.add(entityType);
  }
  return types.has('ip') && types.size > 1
    ? invalid('An ip cannot be combined with a user or client id.')
    : null;
}

export function describeQuotas(image: SecurityImage, filter: Filter): Response {
  const { components, strict } = filter;
  const found = [...image.quotas.values()].filter(
    ({ entity }) =>
      (!strict || entity.length === components.length) &&
      components.every(({ entityType, matchType: type, match }) =>
        entity.some(
          (part) =>
            part.entityType === entityType && (type === matchType.any || part.entityName === match),
        ),
      ),
  );
  const entries = found.map(({ entity, values }) => ({
    entity,
    values: [...values].map(([key, value]) => ({ key, value })),
  }));
  return filterProblem(filter) ?? { errorCode: errorCode.none, errorMessage: '', entries };
}
