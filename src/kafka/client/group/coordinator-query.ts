/** FindCoordinator for one group or transactional id, in all versions at once. */
import type { FindCoordinatorResponse } from '../../protocol/apis/10-find-coordinator.ts';

/** What a coordinator is asked for by. */
export const keyTypes = { group: 0, transaction: 1, share: 2 } as const;
export type KeyType = keyof typeof keyTypes;

export const coordinatorQuery = (key: string, type: KeyType = 'group') => ({
  key,
  keyType: keyTypes[type],
  coordinatorKeys: [key],
});

export interface CoordinatorAnswer {
  readonly errorCode: number;
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
}

/** From version 4 on the answer has a list. */
export function coordinatorIn(response: FindCoordinatorResponse): CoordinatorAnswer {
  return response.coordinators[0] ?? response;
}
