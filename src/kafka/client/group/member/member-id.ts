import { decodeUuid } from '../../../../base/uuid.ts';
import type { RandomStream } from '../../../../host/random.ts';
import { randomUuidBytes } from '../../../metadata/random-uuid.ts';

/** A uuid of version 4 (KIP-848: the member names itself), in Kafka's text form. */
export function newMemberId(random: RandomStream): string {
  return decodeUuid(randomUuidBytes(random), 0);
}
