import type {
  DropReason,
  Processor,
  RawRecord,
  Store,
  Topology,
} from '../../../../src/kafka/streams/contract.ts';

export const bytes = (text: string | null) =>
  text === null ? null : new TextEncoder().encode(text);
export const text = (data?: Uint8Array | null) => (data ? new TextDecoder().decode(data) : null);

/** Runs a topology in memory, with one partition for each topic. */
export class Task {
  readonly stores = new Map<string, Map<string, string>>();
  readonly sent: (RawRecord & { topic: string; partitionKey: Uint8Array | null })[] = [];
  readonly dropped: DropReason[] = [];
  readonly #topology: Topology;
  #processors: Processor[] = [];

  constructor(topology: Topology) {
    this.#topology = topology;
    for (const name of topology.subtopologies.flatMap((part) => part.stores))
      this.stores.set(name, new Map());
    this.restart();
  }

  /** Recreates the processors from their stores, whose entries change their order. */
  restart(): void {
    for (const [name, store] of this.stores) this.stores.set(name, new Map([...store].reverse()));
    this.#processors = this.#topology.subtopologies.map((part) =>
      part.createProcessor({
        store: (name): Store => this.stores.get(name)!,
        send: ({ name }, record, key) =>
          this.sent.push({ ...record, topic: name, partitionKey: key ?? record.key }),
        dropped: (reason) => this.dropped.push(reason),
      }),
    );
  }

  pipe(topic: string, key: string | null, value: string | null, timestamp = 0): void {
    let next = this.sent.length;
    this.#deliver(topic, { key: bytes(key), value: bytes(value), timestamp, headers: [] });
    for (; next < this.sent.length; next++) this.#deliver(this.sent[next]!.topic, this.sent[next]!);
  }

  /** The records of the topic `out`, as `key,value,timestamp`. */
  get output(): string[] {
    return this.sent
      .filter(({ topic }) => topic === 'out')
      .map(({ key, value, timestamp }) => `${text(key)},${text(value)},${timestamp}`);
  }

  #deliver(name: string, record: RawRecord): void {
    for (const [part, { sources }] of this.#topology.subtopologies.entries()) {
      const at = sources.findIndex(({ topic }) => topic.name === name);
      if (at >= 0) this.#processors[part]!.process(at, sources[at]!.decode(record));
    }
  }
}
