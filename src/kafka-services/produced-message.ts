/** One record of a Produce request. Its offset and its fate can change until the trial ends. */

import type { Micros } from '../base/ids.ts';
import type { SentMessage } from '../services/context/messaging.ts';
import type { FlowRecord } from '../services/declared/flow.ts';
import type { StoryStep } from '../services/story/steps.ts';
import type { Story } from '../services/story/story.ts';
import type { KafkaContext } from './context.ts';
import type { ProduceEvent } from './observe/observed.ts';
import { tellProduce } from './record-trail.ts';
import type { WriteFate } from './steps.ts';
import { flowRecordOf } from './topic-end.ts';

class ProducedMessage implements SentMessage {
  readonly origin: ProduceEvent;
  readonly #context: KafkaContext;
  readonly #nth: number;
  #record: FlowRecord | undefined;

  constructor(context: KafkaContext, write: ProduceEvent, nth: number) {
    this.origin = write;
    this.#context = context;
    this.#nth = nth;
  }

  get sequence(): string {
    return this.origin.partition;
  }

  get offset(): number {
    return this.origin.offset < 0 ? -1 : this.origin.offset + this.#nth;
  }

  get record(): FlowRecord {
    const { origin, offset } = this;
    if (this.#record?.offset !== offset)
      this.#record = flowRecordOf(origin, origin.records[this.#nth]!, offset);
    return this.#record;
  }

  get server(): string {
    return `b${this.origin.broker}`;
  }

  get isConfirmable(): boolean {
    return this.origin.acks !== 0;
  }

  get isAcknowledged(): boolean {
    return this.origin.outcome === 'acknowledged';
  }

  get fate(): WriteFate {
    return this.#context.logs()(this.sequence).fateOf(this.origin);
  }

  get untilUs(): Micros {
    return Math.max(this.origin.atUs, this.origin.respondedUs);
  }

  tell(story: Story, label: string): StoryStep {
    return tellProduce(story, this.origin, label, this.offset, this.fate);
  }
}

export const messagesIn = (context: KafkaContext, write: ProduceEvent): SentMessage[] =>
  write.records.map((_, nth) => new ProducedMessage(context, write, nth));

/** A copy for custom dependencies, which may spread or destructure it. */
export function plainMessage(message: SentMessage): SentMessage {
  const { origin, sequence, offset, record, server } = message;
  const { isConfirmable, isAcknowledged, fate, untilUs } = message;
  const tell = message.tell.bind(message);
  const outcome = { isConfirmable, isAcknowledged, fate, untilUs };
  return { origin, sequence, offset, record, server, ...outcome, tell };
}
