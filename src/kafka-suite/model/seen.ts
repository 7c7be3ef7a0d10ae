import type { Micros } from '../../base/ids.ts';
import type { Observation } from '../../kafka/observation.ts';

/** A cluster event with its number and virtual time. */
export interface ClusterEvent<O extends Observation = Observation> {
  readonly id: number;
  readonly atUs: Micros;
  /** The incarnation that emitted it: 1 for the machine's first process. */
  readonly boot: number;
  readonly observation: O;
}

export type SeenOf<Kind extends Observation['kind']> = ClusterEvent<
  Extract<Observation, { kind: Kind }>
>;

/**
 * What somebody does with each kind of observation that concerns it. Who is shown an observation is
 * known by its kind, so nobody is asked about what does not concern it.
 */
export type Handlers = {
  readonly [Kind in Observation['kind']]?: (seen: SeenOf<Kind>) => void;
};

/** For switching on the kind: the observation's type follows, the number and time stay with it. */
export function isOf<Kind extends Observation['kind']>(
  seen: ClusterEvent,
  kind: Kind,
): seen is SeenOf<Kind> {
  return seen.observation.kind === kind;
}
