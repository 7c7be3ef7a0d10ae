import type {
  Processor,
  Source,
  Subtopology,
  TaskContext,
  TopicName,
  Topology,
} from '../contract.ts';
import type { Emit, Operator } from '../operators/operator.ts';
import { TopologyError } from './validate.ts';

export interface Node {
  readonly parents: readonly Node[];
  readonly operator: Operator;
  readonly source?: Source;
  readonly sink?: TopicName;
  readonly store?: string;
  readonly isTable?: boolean;
}

/** The operators of one builder, parents before their children. */
export class Graph {
  readonly #nodes: Node[] = [];
  readonly #names = new Set<string>();
  readonly #beforeOuterJoin = new Set<Node>();
  #isBuilt = false;

  add(node: Node): Node {
    if (this.#isBuilt) throw new TopologyError('Add all operators before calling build().');
    if (node.parents.some((parent) => !this.#nodes.includes(parent))) {
      throw new TopologyError('Both inputs must come from the same StreamsBuilder.');
    }
    if (this.#nodes.some((each) => sameTopic(each.source?.topic, node.source?.topic))) {
      throw new TopologyError(
        `The topic "${node.source!.topic.name}" is read twice. Read it once and reuse the result.`,
      );
    }
    this.#nodes.push(node);
    return node;
  }

  /** Reserves the given name, or else the first free one of `<kind>-1`, `<kind>-2` and so on. */
  name(kind: string, given: string | undefined, suffix = ''): string {
    let number = 1;
    while (this.#names.has(`${kind}-${number}${suffix}`)) number++;
    const name = (given ?? `${kind}-${number}`) + suffix;
    if (this.#names.has(name)) {
      throw new TopologyError(`The name "${given}" is used twice. Give each operator its own.`);
    }
    this.#names.add(name);
    return name;
  }

  /** Marks the inputs of a left or outer join, and all that precedes them, across topics. */
  markOuterJoin(...inputs: Node[]): void {
    for (const node of withAncestors(inputs)) {
      if (this.#beforeOuterJoin.has(node)) continue;
      this.#beforeOuterJoin.add(node);
      const topic = node.source?.topic;
      if (topic?.isInternal)
        this.markOuterJoin(...this.#nodes.filter(({ sink }) => sameTopic(sink, topic)));
    }
  }

  /** Such a join emits records without a key, so `repartition` must keep them (KIP-962). */
  feedsOuterJoin(node: Node): boolean {
    return this.#beforeOuterJoin.has(node);
  }

  build(): Topology {
    if (this.#nodes.length === 0) {
      throw new TopologyError('The topology has no input. Call stream() or table() first.');
    }
    this.#isBuilt = true;
    let groups: Node[][] = [];
    for (const node of this.#nodes) {
      const joined = groups.filter((group) => node.parents.some((each) => group.includes(each)));
      groups = [...groups.filter((group) => !joined.includes(group)), [...joined.flat(), node]];
    }
    const parts = groups.map((group) =>
      subtopology(this.#nodes.filter((node) => group.includes(node))),
    );
    return { subtopologies: upstreamFirst(parts) };
  }
}

const sameTopic = (a?: TopicName, b?: TopicName): boolean =>
  !!a && a.name === b?.name && a.isInternal === b.isInternal;

function upstreamFirst(parts: readonly Subtopology[]): Subtopology[] {
  const seen = new Set<Subtopology>();
  const visit = (part: Subtopology): Subtopology[] => {
    if (seen.has(part)) return [];
    seen.add(part);
    const reads = (sink: TopicName) => part.sources.some(({ topic }) => sameTopic(topic, sink));
    return [...parts.filter(({ sinks }) => sinks.some(reads)).flatMap(visit), part];
  };
  return parts.flatMap(visit);
}

function withAncestors(nodes: readonly Node[]): Set<Node> {
  const found = new Set(nodes);
  for (const node of found) for (const parent of node.parents) found.add(parent);
  return found;
}

function subtopology(nodes: readonly Node[]): Subtopology {
  // A source ranks by the first table it feeds, so a lookup table precedes the stream it enriches.
  const tables = nodes.filter((node) => node.isTable).map((node) => withAncestors([node]));
  const rank = (node: Node) => tables.findIndex((table) => table.has(node)) + 1 || nodes.length + 1;
  const sources = nodes.filter((node) => node.source).sort((a, b) => rank(a) - rank(b));
  const sinks = nodes.flatMap((node) => node.sink ?? []);
  const stateful = nodes.filter((node) => node.store);
  return {
    sources: sources.map((node) => node.source!),
    sinks: sinks.filter((sink, at) => sinks.findIndex((each) => sameTopic(each, sink)) === at),
    copartitioned: stateful
      .map((node) => withAncestors([node]))
      .map((inputs) => sources.flatMap((source, at) => (inputs.has(source) ? [at] : [])))
      .filter((group) => group.length > 1),
    stores: stateful.map((node) => node.store!),
    createProcessor: (context) => connect(nodes, sources, context),
  };
}

function connect(
  nodes: readonly Node[],
  sources: readonly Node[],
  context: TaskContext,
): Processor {
  const inputs = new Map<Node, readonly Emit[]>();
  for (const node of nodes.toReversed()) {
    const targets = nodes.flatMap((child) =>
      child.parents.flatMap((parent, at) => (parent === node ? [inputs.get(child)![at]!] : [])),
    );
    const toAll: Emit = (key, value, timestamp, headers) => {
      for (const target of targets) target(key, value, timestamp, headers);
    };
    inputs.set(node, node.operator(context, targets.length === 1 ? targets[0]! : toAll));
  }
  const entries = sources.map((node) => inputs.get(node)![0]!);
  return {
    process: (source, { key, value, timestamp, headers }) =>
      entries[source]!(key, value, timestamp, headers),
  };
}
