/**
 * The contract of a kind of target: what stands in a fault's `target`, a machine or a role that is
 * resolved when the fault strikes. One object in one file, listed in `registry.ts`.
 */
import type { RandomStream } from '../../../host/random.ts';
import type { Topology } from '../topology.ts';

/** What a role is resolved by. */
export interface BaseStage {
  readonly roster: Topology;
  /** The machines that the fault before struck. */
  readonly lastStruck: readonly string[];
  /** Whom the sight was about that the fault waited for; empty where it waited for none. */
  readonly seen: readonly string[];
  /** The client whose request that sight was the answer to. */
  readonly asked?: readonly string[];
}

/** What can be known of a trial before it runs. */
export interface BaseCast {
  readonly roster: Topology;
}

export interface BaseTarget<S extends BaseStage = BaseStage, C extends BaseCast = BaseCast> {
  /** `leader of <partition>`: how it is written. */
  readonly form: string;
  /** Its former spelling, which is still accepted. */
  readonly alias?: string;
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
  candidates(name: string, roster: S['roster']): readonly string[];
  /** A target for a fault drawn from a seed; null when this trial has none. */
  draw(cast: C, random: RandomStream): string | null;
}

/** A role that stands for itself: `controller`. */
export function plainTarget<S extends BaseStage = BaseStage>(
  form: string,
  kind: Pick<BaseTarget, 'means' | 'many' | 'alias'> & {
    resolve(stage: S): readonly string[];
    candidates(roster: S['roster']): readonly string[];
    readonly drawn: boolean;
  },
): BaseTarget<S> {
  return {
    form,
    means: kind.means,
    many: kind.many,
    ...(kind.alias === undefined ? {} : { alias: kind.alias }),
    match: (text) => (text === form || text === kind.alias ? '' : null),
    names: () => [''],
    resolve: (_, stage) => kind.resolve(stage),
    candidates: (_, roster) => kind.candidates(roster),
    draw: () => (kind.drawn ? form : null),
  };
}
