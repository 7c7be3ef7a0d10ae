/** The heartbeats of one member of a share group (KIP-932). It rejoins when it is fenced. */
import { msToMicros } from '../../../base/time.ts';
import { shareGroupHeartbeatApi } from '../../protocol/apis/76-share-group-heartbeat.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { ResponseOf } from '../../protocol/schema.ts';
import type { ClientParts } from '../client-parts.ts';
import { CoordinatorLink } from '../group/coordinator-link.ts';
import { newMemberId } from '../group/member/member-id.ts';
import type { SharePartition } from './share-session.ts';

type Response = ResponseOf<typeof shareGroupHeartbeatApi>;

const retryMs = 250;
const needsRejoin: readonly unknown[] = [
  errorCode.unknownMemberId,
  errorCode.fencedMemberEpoch,
  errorCode.groupIdNotFound,
];

export class ShareMembership {
  readonly memberId: string;
  epoch = 0;
  /** The next heartbeat sends a change. */
  topics: readonly string[];
  assigned: SharePartition[] = [];
  readonly #client: ClientParts;
  readonly #groupId: string;
  readonly #link: CoordinatorLink;
  /** The subscription that the coordinator has confirmed. */
  #confirmed: readonly string[] | null = null;
  #isLeaving = false;

  constructor(client: ClientParts, groupId: string, topics: readonly string[]) {
    this.memberId = newMemberId(client.settings.random);
    this.topics = topics;
    this.#client = client;
    this.#groupId = groupId;
    this.#link = new CoordinatorLink(client, groupId);
  }

  /** Sends heartbeats until the member leaves, and calls `onHeartbeat` after each. */
  async run(onHeartbeat: () => void): Promise<void> {
    while (!this.#isLeaving) {
      const { topics } = this;
      const response = await this.#send(this.epoch, topics === this.#confirmed ? null : topics);
      this.#confirmed = response?.errorCode === 0 ? topics : null;
      if (response?.errorCode === 0) {
        this.epoch = response.memberEpoch;
        this.assigned =
          response.assignment?.topicPartitions.flatMap(({ topicId, partitions }) =>
            partitions.map((index) => ({ topicId, index })),
          ) ?? this.assigned;
      } else if (needsRejoin.includes(response?.errorCode)) [this.epoch, this.assigned] = [0, []];
      else this.#link.lost();
      onHeartbeat();
      const waitUs = msToMicros(response?.heartbeatIntervalMs || retryMs);
      await new Promise<void>((done) => this.#client.settings.host.timers.after(waitUs, done));
    }
  }

  /** Tries once. If that fails, the member's session expires. */
  async leave(): Promise<void> {
    this.#isLeaving = true;
    await this.#send(-1, null);
  }

  abort(): void {
    this.#isLeaving = true;
    this.#link.close();
  }

  #send(
    memberEpoch: number,
    subscribedTopicNames: readonly string[] | null,
  ): Promise<Response | null> {
    const body = {
      groupId: this.#groupId,
      memberId: this.memberId,
      memberEpoch,
      subscribedTopicNames,
    };
    const options = {
      lane: 'heartbeats',
      timeoutUs: this.#client.settings.requestTimeoutUs,
    } as const;
    return new Promise((done) => this.#link.send(shareGroupHeartbeatApi, body, options, done));
  }
}
