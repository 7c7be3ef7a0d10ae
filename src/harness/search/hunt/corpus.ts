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

/** A wrong decision rarely shows the first time, so a feature counts again at these counts. */
const levels = [1, 4, 16];

const levelsOf = (features: Features): string[] =>
  [...features].flatMap(([feature, count]) =>
    levels.filter((level) => level <= count).map((level) => `${feature} ${level}`),
  );

/**
 * Chooses at most `most` plans, each time the one that adds most for its cost. A feature is worth
 * more the fewer plans have it, and half as much for each chosen plan that has it.
 */
export function chooseCorpus(members: readonly CorpusMember[], most: number): BasePlan[] {
  const left = members.map((member) => ({ member, reached: levelsOf(member.features) }));
  const value = new Map<string, number>();
  for (const { reached } of left)
    for (const feature of reached) value.set(feature, (value.get(feature) ?? 0) + 1);
  for (const [feature, having] of value) value.set(feature, weightOf(feature) / Math.sqrt(having));
  const chosen: BasePlan[] = [];
  while (chosen.length < most && left.length > 0) {
    const worths = left.map(({ member, reached }) => worthOf(reached, value) / costOf(member));
    const { member, reached } = left.splice(worths.indexOf(Math.max(...worths)), 1)[0]!;
    chosen.push(member.plan);
    for (const feature of reached) value.set(feature, value.get(feature)! / 2);
  }
  return chosen;
}

const worthOf = (reached: readonly string[], value: ReadonlyMap<string, number>): number =>
  reached.reduce((worth, feature) => worth + value.get(feature)!, 0);
