import type { Join, JoinType } from '../operators/join.ts';
import type { Operator } from '../operators/operator.ts';
import { type Flow, repartition, withSerdes } from './flow.ts';
import { keyCodec } from './keys.ts';
import { codecOf, type Serde, Serdes } from './serdes.ts';
import { checkFunctions, checkOptions, TopologyError } from './validate.ts';

/** The name of a join's store, and the serdes for its store and repartition topics. */
export interface Joined<K, V, W> {
  readonly name?: string;
  readonly key?: Serde<K>;
  readonly value?: Serde<V>;
  readonly otherValue?: Serde<W>;
}

/** Computes the result of a join from the left and the right value. */
export type Joiner<K, V, W, R> = (left: V, right: W, key: K) => R;

export const joinMethod = (type: JoinType): string => (type === 'inner' ? 'join' : `${type}Join`);

export function addJoin(
  type: JoinType,
  inputs: readonly [Flow, Flow],
  joiner: unknown,
  create: (join: Join) => Operator,
  options: Joined<unknown, unknown, unknown> = {},
): Flow {
  checkFunctions(joinMethod(type), joiner);
  checkOptions(joinMethod(type), options, ['name', 'key', 'value', 'otherValue']);
  const { graph } = inputs[0];
  if (inputs.every((flow) => !flow.isRekeyed) && !inputs[0].keys.inner !== !inputs[1].keys.inner) {
    throw new TopologyError(
      `Only one input of ${joinMethod(type)}() has windowed keys. Use selectKey() to make the keys match.`,
    );
  }
  const builtIn = [Serdes.string, Serdes.long, Serdes.double, Serdes.json()];
  if (builtIn.filter((serde) => inputs.some((flow) => flow.keys.serde === serde)).length > 1) {
    throw new TopologyError(
      `The inputs of ${joinMethod(type)}() have different key serdes, so equal keys are in different partitions. Call repartition({ key }) on one of them.`,
    );
  }
  const store = graph.name('join', options.name);
  // A side that is repartitioned follows the partitioning of the side that is not.
  const { keys } = withSerdes(inputs.find((flow) => !flow.isRekeyed) ?? inputs[0], options);
  const prepare = (input: Flow, side: string, value: Serde<unknown> | undefined) => {
    const flow = withSerdes({ ...input, keys }, { value });
    return flow.isRekeyed ? repartition(flow, 'join', `${store}-${side}`) : flow;
  };
  const left = prepare(inputs[0], 'left', options.value);
  const right = prepare(inputs[1], 'right', options.otherValue);
  const operator = create({
    type,
    store,
    keys: keyCodec(keys),
    values: [codecOf(left.value), codecOf(right.value)],
    joiner: joiner as Join['joiner'],
  });
  const node = graph.add({ parents: [left.node, right.node], store, operator });
  return { graph, node, keys, value: undefined, isRekeyed: false };
}
