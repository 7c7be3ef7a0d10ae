/** What coordinators have told clients while they were deposed or still loading. */

import { appendTo } from '../../../base/collections.ts';
import type { Micros, NodeId } from '../../../base/ids.ts';
import type { Channel } from '../../../harness/check/channel.ts';
import { errorCode } from '../../../kafka/protocol/errors.ts';
import type { KafkaEvents, RpcMessage } from '../events.ts';
import { fetchedOffsets } from './fetched.ts';
import type { GroupLogs } from './group-logs.ts';
import { codeOf, senderOf } from './served/exchange.ts';

/** A member that it accepted, an offset that it returned, or that it did not know the group. */
export type Told =
  | { readonly memberId: string }
  | { readonly partition: string; readonly offset: number }
  | { readonly notFound: true };

interface Deletions {
  readonly results: readonly { readonly groupId: string; readonly errorCode: number }[];
}

export class DeposedResponses {
  readonly #times = new Map<string, Micros[]>();

  constructor(events: Channel<KafkaEvents>, groups: GroupLogs) {
    const note = (node: NodeId, group: string, told: Told, atUs: Micros): void => {
      const coordinator = groups.find(group)?.coordinator;
      if (coordinator === undefined || groups.coordinators.isCurrent(coordinator, node)) return;
      appendTo(this.#times, keyOf(group, told), atUs);
    };
    const noteMember = ({ answer, atUs, node, request }: RpcMessage): void => {
      const code = codeOf(answer);
      if (code !== errorCode.none && code !== errorCode.rebalanceInProgress) return;
      const { group, memberId } = senderOf(request);
      note(node!, group, { memberId }, atUs);
    };
    events.subscribe({
      'response Heartbeat': noteMember,
      'response SyncGroup': noteMember,
      'response ConsumerGroupHeartbeat': noteMember,
      'response OffsetFetch'(message) {
        for (const { group, offset, partition } of fetchedOffsets(message))
          note(message.node!, group, { partition, offset }, message.atUs);
      },
      'response DeleteGroups'({ answer, atUs, node }) {
        for (const { errorCode: code, groupId } of (answer as Deletions).results)
          if (code === errorCode.groupIdNotFound) note(node!, groupId, { notFound: true }, atUs);
      },
    });
  }

  /** Whether a deposed coordinator sent that between the two times. */
  has(group: string, told: Told, fromUs: Micros, toUs: Micros): boolean {
    return this.#times.get(keyOf(group, told))?.some((us) => fromUs <= us && us <= toUs) ?? false;
  }
}

function keyOf(group: string, told: Told): string {
  if ('memberId' in told) return `member ${told.memberId} ${group}`;
  return 'offset' in told ? `offset ${told.partition} ${told.offset} ${group}` : `gone ${group}`;
}
