/** The tasks of one assignment. */
import type { ConsumedRecord } from '../../client/consume/consumer-types.ts';
import { ClientError } from '../../client/errors.ts';
import type { GroupConsumer } from '../../client/group/group-consumer.ts';
import type { TopicPartition } from '../../client/group/topic-partition.ts';
import type { Input } from './input.ts';
import { Task, type TaskParts } from './task.ts';
import { topicOf } from './topics.ts';

/** An input with more waiting records is not fetched. */
const mostWaiting = 10_000;

export class Tasks {
  readonly all: readonly Task[];
  readonly inputs: readonly Input[];
  readonly #byTopic = new Map<string, Input[]>();
  readonly #paused = new Set<Input>();

  /** Throws a ClientError if the assignment was made from other metadata than `parts.topics`. */
  constructor(parts: TaskParts, assigned: readonly TopicPartition[]) {
    const { topology, settings } = parts.instance;
    const mismatch = (): Error =>
      new ClientError('fenced', 'the assignment does not match the topics');
    if (
      assigned.some(
        ({ topic, partition }) => parts.topics.get(topic)?.partitions[partition] === undefined,
      )
    )
      throw mismatch();
    this.all = topology.subtopologies.flatMap((subtopology) => {
      const names = subtopology.sources.map(({ topic }) => topicOf(settings, topic));
      const own = assigned.filter(({ topic }) => names.includes(topic));
      return [...new Set(own.map(({ partition }) => partition))].map(
        (n) => new Task(parts, subtopology, n),
      );
    });
    this.inputs = this.all.flatMap(({ inputs }) => inputs);
    if (this.inputs.length !== assigned.length) throw mismatch();
    for (const input of this.inputs) {
      if (!this.#byTopic.has(input.topic)) this.#byTopic.set(input.topic, []);
      this.#byTopic.get(input.topic)![input.partition] = input;
    }
  }

  process(records: readonly ConsumedRecord[], consumer: GroupConsumer): void {
    for (const record of records) this.#byTopic.get(record.topic)![record.partition]!.push(record);
    for (const task of this.all)
      if (task.isRunning)
        task.process(({ topic, partition }) => consumer.isBehind(topic, partition));
    for (const input of this.inputs) {
      if (input.length <= mostWaiting) {
        if (this.#paused.delete(input)) consumer.resume([input]);
      } else if (!this.#paused.has(input)) {
        this.#paused.add(input);
        consumer.pause([input]);
      }
    }
  }
}
