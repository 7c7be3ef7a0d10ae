/** Finds the keys whose outputs are in several partitions of a topic, where they have no order. */

import type { Inversion, Matched } from './match.ts';

export interface Scattering {
  /** For each key, the first two successive outputs that are in different partitions. */
  readonly moves: readonly Inversion[];
  /** The keys that moved only after their topic had got more partitions. */
  readonly afterGrowth: readonly string[];
  /** The keys whose outputs the service groups by another key. */
  readonly regrouped: readonly string[];
}

const isBeforeGrowth = ({ output: { end, origin } }: Matched): boolean =>
  origin.atUs < (end.source.grownUs?.() ?? Infinity);

/** The end of a UUID, a random number or a timestamp. */
const generated = /[\da-f-]{13}(?![\da-f-])/i;

/**
 * Whether the outputs are partitioned by another key. A null key, a generated key and the record's
 * own id do not count, because they group nothing.
 */
function areRegrouped(all: readonly Matched[]): boolean {
  const byKey = [
    ...Map.groupBy(all, ({ output }) =>
      JSON.stringify([output.end.name, output.record.key]),
    ).values(),
  ];
  const isOfRecord = ({ id, input, output }: Matched): boolean => {
    const { key } = output.record;
    if (key === null || key === id) return true;
    const digits = generated.exec(key)?.[0].replace(/^-|-$/g, '');
    return digits !== undefined && !input.record.value?.includes(digits);
  };
  return (
    byKey.every((same) =>
      same.every(({ output }) => output.sequence === same[0]!.output.sequence),
    ) &&
    (byKey.some(({ length }) => length > 1) || !all.every(isOfRecord))
  );
}

/** `lanes` has the outputs of each key that is in several partitions, in order of time. */
export function scatteringOf(
  lanes: readonly (readonly [string, readonly Matched[]])[],
): Scattering {
  const isRegrouped = areRegrouped(lanes.flatMap(([, all]) => all.filter(isBeforeGrowth)));
  const found = {
    moves: [] as Inversion[],
    afterGrowth: [] as string[],
    regrouped: [] as string[],
  };
  for (const [lane, all] of lanes) {
    const at = all.findIndex(({ output }) => output.sequence !== all[0]!.output.sequence);
    if (!isBeforeGrowth(all[at]!)) found.afterGrowth.push(lane);
    else if (isRegrouped) found.regrouped.push(lane);
    else found.moves.push({ earlier: all[at - 1]!, later: all[at]!, lane });
  }
  return found;
}
