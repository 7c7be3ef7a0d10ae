/** The requests of share groups (KIP-932). Each case has its own group, so cases share topics. */

import { produceApi } from '../../../../src/kafka/protocol/apis/00-produce.ts';
import { initProducerIdApi } from '../../../../src/kafka/protocol/apis/22-init-producer-id.ts';
import { describeConfigsApi } from '../../../../src/kafka/protocol/apis/32-describe-configs.ts';
import { deleteGroupsApi } from '../../../../src/kafka/protocol/apis/42-delete-groups.ts';
import { incrementalAlterConfigsApi } from '../../../../src/kafka/protocol/apis/44-incremental-alter-configs.ts';
import { shareGroupHeartbeatApi } from '../../../../src/kafka/protocol/apis/76-share-group-heartbeat.ts';
import { shareGroupDescribeApi } from '../../../../src/kafka/protocol/apis/77-share-group-describe.ts';
import { readShareGroupStateSummaryApi } from '../../../../src/kafka/protocol/apis/87-read-share-group-state-summary.ts';
import { describeShareGroupOffsetsApi } from '../../../../src/kafka/protocol/apis/90-describe-share-group-offsets.ts';
import { alterShareGroupOffsetsApi } from '../../../../src/kafka/protocol/apis/91-alter-share-group-offsets.ts';
import { deleteShareGroupOffsetsApi } from '../../../../src/kafka/protocol/apis/92-delete-share-group-offsets.ts';
import type { Api } from '../../../../src/kafka/protocol/schema.ts';
import { nodeIds } from '../../clusters.ts';
import { Group, type Scene, type Step, type StepOptions, step } from '../../dialogue.ts';
import { request } from '../00-produce.ts';
import { batch } from '../batches.ts';
import { AskedGroup, type Said, said } from '../groups.ts';

/** The brokers finish some work after they respond, such as the initialization of state. */
export const later: StepOptions = { afterMs: 1_500 };

export const produce = (topic: string, count = 3, partition = 0): Step =>
  step(produceApi, 12, (scene) => request(scene, topic, partition, batch(scene.startMs, count)));

export class ShareDialogue extends Group {
  /** A topic whose partition 0 has offsets 0–8, in three batches. Partition 1 is empty. */
  readonly nine: string;

  constructor(subject: string) {
    super(`Share groups: ${subject}`, 16);
    this.nine = this.topic(`share-${subject.replaceAll(' ', '-')}`, { partitions: 2 }).name;
    for (let n = 0; n < 3; n++) this.preparation.push(produce(this.nine));
    // A broker fetches its first producer ids on demand.
    const producer = { transactionalId: null, transactionTimeoutMs: 1_000 };
    for (const node of nodeIds) this.prepare(initProducerIdApi, 4, producer, { node });
    // Creates the coordinators' topics, and waits until most of their partitions are loaded.
    for (let n = 0; n < 50; n++) {
      const group = new ShareGroup(`warm-${n}`, this.nine);
      this.preparation.push(group.described(), group.state(readShareGroupStateSummaryApi));
    }
  }

  /** A case that only reads `nine`. */
  reads(name: string, steps: (group: ShareGroup) => Step[], topic = this.nine): void {
    const id = `${this.nine}-${this.cases.length}`;
    this.talk(name, steps(new ShareGroup(id, topic)), { only: [id, '', topic] });
  }

  /** A case with an empty topic of one partition. */
  writes(name: string, steps: (group: ShareGroup) => Step[]): void {
    this.reads(name, steps, this.topic(`${this.nine}-${this.cases.length}`).name);
  }
}

export class ShareGroup extends AskedGroup {
  readonly topic: string;

  constructor(id: string, topic: string) {
    super(id);
    this.topic = topic;
  }

  /** Sends the newest epoch that the member has received. */
  beats(memberId: string, more: object = {}, options: StepOptions = {}): Step {
    const body = ({ answers }: Scene): object => {
      const responses = answers as ({ memberId?: string; memberEpoch?: number } | null)[];
      const memberEpoch = responses.findLast((one) => one?.memberId === memberId)?.memberEpoch ?? 1;
      return { groupId: this.id, memberId, memberEpoch, ...more };
    };
    return this.ask(shareGroupHeartbeatApi, body, options);
  }

  joins(memberId: string, more: object = {}, options: StepOptions = {}): Step {
    return this.beats(
      memberId,
      { memberEpoch: 0, subscribedTopicNames: [this.topic], ...more },
      options,
    );
  }

  /** Member `a` joins and gets its assignment. */
  stable(): Step[] {
    return [this.joins('a'), this.beats('a', {}, later)];
  }

  leaves(memberId: string): Step {
    return this.beats(memberId, { memberEpoch: -1 });
  }

  described(more: object = {}): Step {
    const body = { groupIds: [this.id], includeAuthorizedOperations: true, ...more };
    return this.ask(shareGroupDescribeApi, () => body);
  }

  offsets(topics: readonly object[] | null = null): Step {
    return this.ask(describeShareGroupOffsetsApi, () => ({
      groups: [{ groupId: this.id, topics }],
    }));
  }

  /** Also creates the group. A leader does not check membership, so fetches can follow. */
  startsAt(startOffset: number, indexes = [0], more: object = {}): Step {
    const partitions = indexes.map((partitionIndex) => ({ partitionIndex, startOffset }));
    const topics = [{ topicName: this.topic, partitions }];
    return this.ask(alterShareGroupOffsetsApi, () => ({ groupId: this.id, topics, ...more }));
  }

  deletesOffsets(names = [this.topic], groupId = this.id): Step {
    const topics = names.map((topicName) => ({ topicName }));
    return this.ask(deleteShareGroupOffsetsApi, () => ({ groupId, topics }));
  }

  deleted(): Step {
    return this.ask(deleteGroupsApi, () => ({ groupsNames: [this.id] }));
  }

  /** Sets `share.<key>`, and reads it from the leader of the topics. */
  sets(key: string, value: string | number): Step[] {
    const resource = { resourceType: 32, resourceName: this.id };
    const name = `share.${key}`;
    const configs = [{ name, configOperation: 0, value: String(value) }];
    const resources = [{ ...resource, configs, configurationKeys: [name] }];
    return [
      step(incrementalAlterConfigsApi, 1, { resources, validateOnly: false }),
      step(describeConfigsApi, 4, { resources, includeSynonyms: true }, { afterMs: 1_000 }),
    ];
  }

  /** A request to the share coordinator of partition 0, with `fields` of that partition. */
  state(api: Api, fields: object = {}, more: Said<object> = {}): Step {
    const partitions = [
      { partition: 0, stateEpoch: 5, leaderEpoch: 0, startOffset: -1, stateBatches: [], ...fields },
    ];
    const body = (scene: Scene): object => ({
      groupId: this.id,
      topics: [
        { topicId: 'topicId' in fields ? fields.topicId : scene.id(this.topic), partitions },
      ],
      ...said(more, scene),
    });
    return this.ask(api, body, { stateOf: ({ id }) => `${this.id}:${id(this.topic)}:0` });
  }
}
