/** What hunts, shrinks and explanations need to know about the plans of a system. */

import type { RandomStream } from '../../host/random.ts';
import type { BasePlan } from '../scenario/plan.ts';
import type { NamedPass } from './shrink/attempts.ts';

export interface SearchRules {
  /** Plans with equal shapes can exchange faults. */
  shapeOf(plan: BasePlan): string;
  /** A variation of `plan` that may take faults from `other`, which has the same shape. */
  vary(plan: BasePlan, other: BasePlan, random: RandomStream): BasePlan;
  readonly shrinkPasses: readonly NamedPass[];
  /** Changes of one setting each that may prevent a failure. */
  saferSettings(plan: BasePlan, hitsNodes: boolean): SettingChange[];
}

export interface SettingChange<P = BasePlan> {
  readonly setting: string;
  readonly from: string;
  readonly to: string;
  readonly plan: P;
}
