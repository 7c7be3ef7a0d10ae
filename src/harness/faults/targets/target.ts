/**
 * The contract of a kind of target: what stands in a fault's `target`, a machine or a role that is
 * resolved when the fault hits. One object in one file, listed in `registry.ts`.
 */
import type { RandomStream } from '../../../host/random.ts';
import type { Topology } from '../topology.ts';

/** What a role is resolved by. */
export interface BaseStage {
  readonly topology: Topology;
  /** The machines that the fault before hit. */
  readonly previousTarget: readonly string[];
  /** Whom the sight was about that the fault waited for; empty where it waited for none. */
  readonly seen: readonly string[];
  /** The client whose request that sight was the answer to. */
  readonly asked?: readonly string[];
}

/** What can be known of a trial before it runs. */
export interface BaseCast {
  readonly topology: Topology;
}

export interface BaseTarget<S extends BaseStage = BaseStage, C extends BaseCast = BaseCast> {
  /** `leader of <partition>`: how it is written. */
  readonly form: string;
  /** Whom it means, in a line of the documentation. */
  readonly means: string;
  /** True when it may mean several machines at once. */
  readonly many: boolean;
  /**
   * What the text names beside the role (a partition, a rack; '' for nothing); null when the text
   * is no target of this kind.
   */
  match(text: string): string | null;
  /** Names that `match` may give in this trial; a target that names another is refused early. */
  names(cast: C): readonly string[];
  /** The machines meant now; empty when nobody has that role. */
  resolve(name: string, stage: S): readonly string[];
  /** All machines that it may ever mean, for the budget. */
  candidates(name: string, topology: S['topology']): readonly string[];
  /** A target for a fault generated from a seed; null when this trial has none. */
  generate(cast: C, random: RandomStream): string | null;
}

/** A role that stands for itself: `controller`. */
export function plainTarget<S extends BaseStage = BaseStage>(
  form: string,
  kind: Pick<BaseTarget, 'means' | 'many'> & {
    resolve(stage: S): readonly string[];
    candidates(topology: S['topology']): readonly string[];
    readonly generated: boolean;
  },
): BaseTarget<S> {
  return {
    form,
    means: kind.means,
    many: kind.many,
    match: (text) => (text === form ? '' : null),
    names: () => [''],
    resolve: (_, stage) => kind.resolve(stage),
    candidates: (_, topology) => kind.candidates(topology),
    generate: () => (kind.generated ? form : null),
  };
}
