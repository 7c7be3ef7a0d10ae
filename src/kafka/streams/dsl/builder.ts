import type { Topology } from '../contract.ts';
import { read } from './flow.ts';
import { Graph } from './graph.ts';
import { type Serde, Serdes } from './serdes.ts';
import { KStream, type Produced } from './stream.ts';
import type { KTable } from './table.ts';
import { checkName, checkOptions } from './validate.ts';

/** How a topic is read. By default, keys are strings and values are JSON. */
export interface Consumed<K, V> extends Produced<K, V> {
  /** Returns the event time. Without it, and for null values, the record's timestamp is used. */
  readonly timestamp?: (value: V, key: K) => number;
}

/** Defines a topology, starting from the topics that it reads. */
export class StreamsBuilder {
  readonly #graph = new Graph();

  stream<K = string, V = unknown>(topic: string, options: Consumed<K, V> = {}): KStream<K, V> {
    return this.#read('stream', topic, options);
  }

  table<K = string, V = unknown>(topic: string, options: Consumed<K, V> = {}): KTable<K, V> {
    return this.#read('table', topic, options).toTable();
  }

  build(): Topology {
    return this.#graph.build();
  }

  #read<K, V>(method: string, name: string, options: Consumed<K, V>): KStream<K, V> {
    checkName(`The topic of ${method}()`, name);
    checkOptions(method, options, ['key', 'value', 'timestamp']);
    const { key = Serdes.string as Serde<K>, value = Serdes.json<V>(), timestamp } = options;
    const node = read(this.#graph, { name, isInternal: false }, key, value, timestamp);
    return new KStream({ graph: this.#graph, node, keys: { serde: key }, value, isRekeyed: false });
  }
}
