import { errorName } from '../../../../kafka/protocol/errors.ts';
import type { GroupResponse } from '../../../model/groups/served/exchange.ts';
import type { Evidence } from '../../evidence.ts';

export function responseEvidence({ atUs, code, request }: GroupResponse): Evidence {
  const { api, generation, group, memberId, node } = request;
  const says = { group, memberId, generation, error: errorName(code) };
  return { is: 'answer', atUs, node, api, says };
}
