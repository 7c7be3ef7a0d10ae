/** A topic as the end of a flow. */

import { growingMap, joined } from '../base/growing.ts';
import { topicOf } from '../kafka-suite/model/incarnations.ts';
import type { EndSource, Item } from '../services/context/end.ts';
import { oncePer } from '../services/context/end.ts';
import type { DeclaredEnd } from '../services/declared/ends.ts';
import type { FlowRecord, IdOf } from '../services/declared/flow.ts';
import { idsIfReadable } from '../services/flow/items.ts';
import type { Entry } from '../services/observed/entry.ts';
import type { StoryStep } from '../services/story/steps.ts';
import type { Story } from '../services/story/story.ts';
import type { Targets } from './checks/progress.ts';
import type { KafkaContext } from './context.ts';
import { contentWith } from './observe/contents.ts';
import type { ProduceEvent, RecordContent } from './observe/observed.ts';
import type { LoggedRecord } from './observe/topic-logs.ts';
import { RecordTrail, tellProduce } from './record-trail.ts';

export function topicEnd(context: KafkaContext, end: DeclaredEnd): EndSource {
  const { observer, history, logs } = context;
  const entryOf = oncePer(({ content, offset, write: origin }: LoggedRecord): Entry => {
    const record = flowRecordOf(origin, content, offset);
    return { origin, record, sequence: origin.partition, isKeyed: true };
  });
  const entriesOf = growingMap(entryOf);
  const uncommitted = oncePer((now: Targets) =>
    history.observed.of('produce').flatMap((write) => {
      const fate = write.topic === end.name ? now(write.partition).fateOf(write) : 'committed';
      return fate === 'committed' ? [] : [{ write, fate }];
    }),
  );
  return {
    entries: () =>
      entriesOf(joined(observer.topics.partitionsOf(end.name).map((one) => logs()(one).records))),
    tell: (story, item, id) =>
      tellProduce(story, writeOf(item)!, id, item.record.offset, 'committed'),
    unchangedSinceUs: ({ origin }) => origin.atUs,
    grownUs() {
      const times = observer.topics
        .partitionsOf(end.name)
        .map((one) => observer.topics.createdUs(one));
      return Math.min(...times.filter((atUs) => atUs > Math.min(...times)));
    },
    isUnacknowledged: (item) => writeOf(item)!.outcome !== 'acknowledged',
    deliveryBefore({ sequence, record }, service, event) {
      const trail = new RecordTrail(context, service, sequence, record.offset);
      const origin = trail.deliveryBefore(event);
      const tell = (story: Story): StoryStep | undefined => {
        trail.tellCommitBefore(story, origin!);
        return trail.tellDelivery(story, origin);
      };
      return origin && { origin, tell };
    },
    failedWrites: (id) =>
      uncommitted(logs()).flatMap(({ write, fate }) => {
        const index = indexOfId(write, end.id, id);
        if (index < 0) return [];
        const offset = write.offset < 0 ? -1 : write.offset + index;
        const tell = (story: Story): StoryStep => tellProduce(story, write, id, offset, fate);
        const hasFailed = write.acks !== 0 && write.outcome !== 'acknowledged';
        return [
          {
            origin: write,
            fate,
            hasFailed,
            untilUs: Math.max(write.atUs, write.respondedUs),
            tell,
          },
        ];
      }),
  };
}

/** Undefined for an item that is not in a topic. */
const writeOf = ({ end, origin }: Item): ProduceEvent | undefined =>
  end.kind === 'topic' ? (origin as ProduceEvent) : undefined;

export function flowRecordOf(
  write: ProduceEvent,
  content: RecordContent,
  offset: number,
): FlowRecord {
  const { partition: name, machine } = write;
  const partition = Number.parseInt(name.slice(topicOf(name).length + 1), 10);
  return contentWith(content, { topic: write.topic, partition, offset, machine }) as FlowRecord;
}

/** The index of the record with this id in a batch that may never have been stored; else -1. */
export function indexOfId(write: ProduceEvent, idOf: IdOf, id: string): number {
  return write.records.findIndex((content, nth) => {
    const offset = write.offset < 0 ? -1 : write.offset + nth;
    return idsIfReadable(idOf, flowRecordOf(write, content, offset)).includes(id);
  });
}
