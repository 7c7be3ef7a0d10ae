/** Reads the `target` of a fault. */

import { memoize } from '../../../base/memoize.ts';
import { withUpgradeStep } from '../../../stored/names.ts';
import { listMachines, type Topology } from '../topology.ts';
import { client } from './single.ts';
import type { BaseCast, BaseStage, BaseTarget } from './target.ts';

export interface Targets<S extends BaseStage, C extends BaseCast> {
  /** The machines that a valid target means now. Empty if no machine has that role. */
  resolveTarget(target: string, stage: S): readonly string[];
  /** All machines that it can ever mean. */
  candidatesOf(target: string, topology: S['topology']): readonly string[];
  /** Whether it can mean several machines at once. */
  meansMany(target: string): boolean;
  /** Why it can mean no machine of this trial; null if it is valid. */
  targetProblem(target: string, cast: C): string | null;
  /** Its form, as coverage counts store it, such as `<node>`. */
  formOf(target: string, topology: Topology): string;
}

export function targetsOf<S extends BaseStage, C extends BaseCast>(
  kinds: readonly BaseTarget<S, C>[],
): Targets<S, C> {
  // The names of nodes and of clients look alike, so a text can match several kinds.
  const readings = memoize((target: string): { kind: BaseTarget<S, C>; name: string }[] =>
    kinds.flatMap((kind) => {
      const name = kind.match(target);
      return name === null ? [] : [{ kind, name }];
    }),
  );
  return {
    resolveTarget(target, stage) {
      const { kind, name } = readings(target)[0]!;
      return kind.resolve(name, stage);
    },
    candidatesOf: (target, topology) =>
      readings(target).flatMap(({ kind, name }) => kind.candidates(name, topology)),
    meansMany: (target) => readings(target).some(({ kind }) => kind.many),
    targetProblem(target, cast) {
      if (readings(target).some(({ kind, name }) => kind.names(cast).includes(name))) return null;
      const machines = listMachines([...cast.topology.nodes, ...cast.topology.clients]);
      const roles = kinds.map(({ form }) => form).filter((form) => !form.startsWith('<'));
      return withUpgradeStep(
        `"${target}" matches nothing in this cluster. Use a machine (${machines}) or a role (${roles.join(', ')})`,
      );
    },
    formOf(target, { clients }) {
      if (clients.includes(target)) return client.form;
      return readings(target)[0]!.kind.form;
    },
  };
}
