/**
 * A corpus: few plans that reach together what a whole hunt has reached, and what is rare several
 * times, at little cost. The next hunt begins with them.
 */

import type { BasePlan } from '../../scenario/plan.ts';
import { type Features, weightOf } from '../coverage/coverage.ts';

export interface CorpusMember {
  readonly plan: BasePlan;
  readonly features: Features;
  /** Those of its trial: what it costs. */
  readonly events: number;
}

/** What a trial costs beside its events, in events. */
const eventsBeside = 50_000;

export const costOf = ({ events }: CorpusMember): number => eventsBeside + events;

/**
 * At most `most` of them, the one that adds most for its cost first. A feature counts the more the
 * fewer have it, and half as much for each time that it is reached already.
 */
export function chooseCorpus(members: readonly CorpusMember[], most: number): BasePlan[] {
  const value = new Map<string, number>();
  for (const { features } of members)
    for (const feature of features.keys()) value.set(feature, (value.get(feature) ?? 0) + 1);
  for (const [feature, having] of value) value.set(feature, weightOf(feature) / Math.sqrt(having));
  const left = [...members];
  const chosen: BasePlan[] = [];
  while (chosen.length < most && left.length > 0) {
    const worths = left.map((member) => worthOf(member.features, value) / costOf(member));
    const best = worths.indexOf(Math.max(...worths));
    const [{ plan, features }] = left.splice(best, 1) as [CorpusMember];
    chosen.push(plan);
    for (const feature of features.keys()) value.set(feature, value.get(feature)! / 2);
  }
  return chosen;
}

function worthOf(features: Features, value: ReadonlyMap<string, number>): number {
  let worth = 0;
  for (const feature of features.keys()) worth += value.get(feature)!;
  return worth;
}
