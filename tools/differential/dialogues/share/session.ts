/** A share session on its own connection. It counts its epochs as its steps are created. */

import type { Uuid } from '../../../../src/base/ids.ts';
import { shareFetchApi } from '../../../../src/kafka/protocol/apis/78-share-fetch.ts';
import { shareAcknowledgeApi } from '../../../../src/kafka/protocol/apis/79-share-acknowledge.ts';
import { readShareGroupStateApi } from '../../../../src/kafka/protocol/apis/84-read-share-group-state.ts';
import type { Api, RequestInput } from '../../../../src/kafka/protocol/schema.ts';
import { type Scene, type Step, type StepOptions, step } from '../../dialogue.ts';
import type { ShareGroup } from './kit.ts';

export type Ack = readonly [firstOffset: number, lastOffset: number, ...types: number[]];

export interface Fields extends Partial<RequestInput<typeof shareFetchApi>> {
  readonly acks?: readonly Ack[];
  readonly topicId?: Uuid;
  readonly partitions?: readonly number[];
  readonly forgets?: readonly number[];
}

export class Session {
  readonly #group: ShareGroup;
  readonly #version: number;
  readonly #memberId: string;
  #epoch = 0;

  constructor(group: ShareGroup, version = 2, memberId = 'a') {
    this.#group = group;
    this.#version = version;
    this.#memberId = memberId;
  }

  fetch(fields: Fields = {}, options: StepOptions = {}): Step {
    return this.send(shareFetchApi, fields, options);
  }

  acknowledge(...acks: Ack[]): Step {
    return this.send(shareAcknowledgeApi, { acks });
  }

  close(): Step {
    return this.send(shareAcknowledgeApi, { shareSessionEpoch: -1, topics: [] });
  }

  /** A request with its own `shareSessionEpoch` is not counted. */
  send(api: Api, fields: Fields = {}, options: StepOptions = {}): Step {
    const { acks = [], partitions = [0], forgets, shareSessionEpoch = this.#epoch++ } = fields;
    const acknowledgementBatches = acks.map(([firstOffset, lastOffset, ...acknowledgeTypes]) => ({
      firstOffset,
      lastOffset,
      acknowledgeTypes,
    }));
    const listed = partitions.map((partitionIndex) => ({ partitionIndex, acknowledgementBatches }));
    const body = ({ id }: Scene): object => {
      const { topicId = id(this.#group.topic) } = fields;
      return {
        groupId: this.#group.id,
        memberId: this.#memberId,
        shareSessionEpoch,
        // The first fetch also waits until the leader has read the state.
        maxWaitMs: shareSessionEpoch === 0 ? 2_000 : 500,
        minBytes: 1,
        maxRecords: 100,
        batchSize: 100,
        topics: [{ topicId, partitions: listed }],
        forgottenTopicsData: forgets ? [{ topicId, partitions: forgets }] : [],
        ...fields,
      };
    };
    return step(api, this.#version, body, { on: this.#memberId, patienceMs: 20_000, ...options });
  }
}

/** Shows what a case has changed: the stored state, the lag, and what another member gets. */
export const outcome = (group: ShareGroup): Step[] => [
  { ...group.state(readShareGroupStateApi), afterMs: 700 },
  group.offsets(),
  new Session(group, 2, 'last').fetch({ maxWaitMs: 700 }),
];
