import type { RunRecord, Strikes } from '../../trial/run/result.ts';

/**
 * So often a kind must have struck: one that missed a few times had bad luck. Where it found nobody
 * to strike it must have been planned more often, since many are withheld for good reasons.
 */
const least = { struck: 20, planned: 60 } as const;

/** The service mix plans these for every service, and they act only where they apply. */
const conditional = ['at-effect', 'at-each-effect', 'burst', 'grow-topic'];

/** Kinds of fault that came again and again in a sweep and never did anything. */
export function idleKinds(records: readonly RunRecord[]): string[] {
  const sums = new Map<string, Strikes>();
  for (const { strikes } of records) {
    for (const [kind, { planned, struck, effective }] of Object.entries(strikes)) {
      const sum = sums.get(kind) ?? { planned: 0, struck: 0, effective: 0 };
      sums.set(kind, {
        planned: sum.planned + planned,
        struck: sum.struck + struck,
        effective: sum.effective + effective,
      });
    }
  }
  const isIdle = ({ planned, struck, effective }: Strikes): boolean =>
    effective === 0 && (struck >= least.struck || planned >= least.planned);
  return [...sums]
    .flatMap(([kind, sum]) => (isIdle(sum) && !conditional.includes(kind) ? [kind] : []))
    .sort();
}
