/** Who led each partition when, by the metadata log, and when brokers began to follow. */
import { appendTo } from '../../../base/collections.ts';
import type { Micros, NodeId } from '../../../base/ids.ts';
import type { Channel } from '../../../harness/check/channel.ts';
import type { KafkaEvents } from '../events.ts';
import type { Incarnations } from '../incarnations.ts';

interface Role {
  readonly atUs: Micros;
  readonly node: NodeId;
  readonly leaderEpoch: number;
}

export class Leaders {
  readonly #leaders = new Map<string, Role[]>();
  readonly #followers = new Map<string, Role[]>();

  constructor(events: Channel<KafkaEvents>, incarnations: Incarnations) {
    events.subscribe({
      'partition-committed': ({
        atUs,
        observation: { partition, topicId, leader, leaderEpoch },
      }) => {
        const name = incarnations.nameOfPartition(partition, topicId);
        if (leaderEpoch > (this.at(name, atUs)?.leaderEpoch ?? -1))
          appendTo(this.#leaders, name, { atUs, node: leader, leaderEpoch });
      },
      'follower-started': ({ atUs, observation: { partition, topicId, node, leaderEpoch } }) => {
        const name = incarnations.nameOfPartition(partition, topicId);
        appendTo(this.#followers, name, { atUs, node, leaderEpoch });
      },
    });
  }

  at(partition: string, atUs: Micros): Role | undefined {
    return this.#leaders.get(partition)?.findLast((one) => one.atUs <= atUs);
  }

  /** Whether one epoch covers that time. With `node`, it must be that node's. */
  isSteady(partition: string, fromUs: Micros, toUs: Micros, node?: NodeId): boolean {
    const role = this.at(partition, toUs);
    return role !== undefined && role.atUs <= fromUs && role.node === (node ?? role.node);
  }

  /** The last epoch in which the node had followed before then; −1 if there is none. */
  followedIn(partition: string, node: NodeId, atUs: Micros): number {
    const roles = this.#followers.get(partition);
    return roles?.findLast((one) => one.node === node && one.atUs < atUs)?.leaderEpoch ?? -1;
  }
}
