/** One partition of a subtopology. It processes its inputs in the order of their event times. */
import { partitionOfKey } from '../../../base/murmur2.ts';
import type { ConsumedRecord } from '../../client/consume/consumer-types.ts';
import type { DecodedRecord, Processor, RawRecord, Subtopology, TopicName } from '../contract.ts';
import { StreamsError } from './config.ts';
import { Input } from './input.ts';
import type { Instance } from './instance.ts';
import type { Output } from './output.ts';
import { StateStore } from './state-store.ts';
import { changelogOf, type Topics, topicOf } from './topics.ts';

export interface TaskParts {
  readonly instance: Instance;
  readonly topics: Topics;
  readonly output: Output;
}

const placeOf = ({ topic, partition, offset }: ConsumedRecord): string =>
  `offset ${offset} of ${topic}-${partition}`;

export class Task {
  readonly inputs: readonly Input[];
  readonly stores: readonly StateStore[];
  readonly #parts: TaskParts;
  readonly #subtopology: Subtopology;
  #processor: Processor | null = null;
  #current!: ConsumedRecord;

  constructor(parts: TaskParts, subtopology: Subtopology, partition: number) {
    const { instance, topics } = parts;
    this.#parts = parts;
    this.#subtopology = subtopology;
    this.inputs = subtopology.sources
      .map(
        (source, at) => new Input(topicOf(instance.settings, source.topic), partition, source, at),
      )
      .filter(({ topic }) => partition < topics.get(topic)!.partitions.length);
    this.stores = subtopology.stores.map(
      (name) =>
        new StateStore(instance, topics.get(changelogOf(instance.settings, name))!, partition),
    );
  }

  get isRunning(): boolean {
    return this.#processor !== null;
  }

  /** Call it when the stores are restored. */
  start(): void {
    this.#processor = this.#subtopology.createProcessor({
      store: (name) => this.stores[this.#subtopology.stores.indexOf(name)]!,
      send: (topic, record, partitionKey) => this.#send(topic, record, partitionKey),
      dropped: (reason) => this.#parts.instance.dropped(reason, this.#current),
    });
  }

  /** Stops at an empty input that `isBehind`, because its next record may be the earliest. */
  process(isBehind: (input: Input) => boolean): void {
    const lagging = this.inputs.length === 1 ? [] : this.inputs.filter(isBehind);
    while (!this.#parts.output.isFull && this.#step(lagging));
    for (const store of this.stores) store.save();
  }

  /** `isCommitted`: nothing that it has processed can be undone. Otherwise its local state is void. */
  close(isCommitted: boolean): void {
    if (isCommitted || !this.isRunning)
      for (const store of this.stores) store.checkpoint(!this.isRunning);
  }

  #step(lagging: readonly Input[]): boolean {
    let chosen: Input | null = null;
    let earliest: DecodedRecord | null = null;
    for (const input of this.inputs) {
      const next = input.peek(this.#onDecodeError);
      if (next === null && lagging.includes(input)) return false;
      if (next === null || (earliest !== null && earliest.timestamp <= next.timestamp)) continue;
      chosen = input;
      earliest = next;
    }
    if (chosen === null) return false;
    this.#current = chosen.take();
    this.#processor!.process(chosen.index, earliest!);
    return true;
  }

  #send(name: TopicName, { key, value, timestamp, headers }: RawRecord, partitionKey = key): void {
    const { instance, topics, output } = this.#parts;
    const { name: topic, partitions } = topics.get(topicOf(instance.settings, name))!;
    const partition =
      partitionKey === null
        ? this.#current.partition % partitions.length
        : partitionOfKey(partitionKey, partitions.length);
    output.send({ topic, partition, key, value, timestamp, headers });
  }

  readonly #onDecodeError = (cause: unknown, record: ConsumedRecord): void => {
    const { instance, topics, output } = this.#parts;
    const { onDecodeError: handler = 'fail' } = instance.settings;
    const action = typeof handler === 'function' ? handler(cause, record) : handler;
    if (action === 'skip') {
      instance.dropped('undecodable', record);
      return;
    }
    const topic = action === 'fail' ? undefined : action?.deadLetter;
    if (topic === undefined || !topics.has(topic)) {
      const remedy =
        topic === undefined
          ? 'Set onDecodeError to skip it or to dead-letter it'
          : `Create the topic ${topic}`;
      throw new StreamsError(`cannot decode ${placeOf(record)}: ${cause}. ${remedy}`, { cause });
    }
    const facts = {
      message: cause,
      topic: record.topic,
      partition: record.partition,
      offset: record.offset,
    };
    const added = Object.entries(facts).map(([name, fact]) => ({
      key: `__streams.errors.${name}`,
      value: Buffer.from(String(fact).slice(0, 1_000)),
    }));
    output.send({
      topic,
      key: record.key,
      value: record.value,
      headers: [...record.headers, ...added],
    });
  };
}
