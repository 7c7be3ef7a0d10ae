/** What the fault executor needs to know about a system. */

import type { BaseFaultContext } from './context.ts';
import type { BaseFault } from './fields.ts';
import type { Kind } from './kind.ts';
import type { Placement } from './placement.ts';
import type { BaseStage } from './targets/target.ts';
import type { BaseTrigger } from './trigger.ts';

/** Why a fault is skipped. */
export interface Skip {
  /** Part of the digest, so its wording is fixed. */
  readonly label: string;
  /** What the user reads. */
  readonly reason: string;
}

/** Skips faults that the system is not meant to survive in its current state. */
export interface FaultBudget {
  unmetNeed(fault: BaseFault, machines: readonly string[]): Skip | null;
  injected?(fault: BaseFault, machines: readonly string[]): void;
  ended?(fault: BaseFault): void;
}

/** The machines that a trigger's event is about. */
export type TriggerSubjects = Pick<BaseStage, 'seen' | 'asked'>;

export interface FaultRules {
  readonly context: BaseFaultContext;
  readonly budget: FaultBudget;
  kindOf(fault: BaseFault): Pick<Kind, 'inject' | 'messages' | 'story' | 'harm' | 'waits'>;
  /** Whether the scenario defines the kind. Results then include its messages. */
  isCustom(fault: BaseFault): boolean;
  /** Fills in the defaults of the fault's kind. */
  complete(fault: BaseFault): BaseFault;
  resolve(target: string, stage: Omit<BaseStage, 'topology'>): readonly string[];
  place(fault: BaseFault, machines: readonly string[]): Placement;
  /**
   * For a fault that acts on single requests: calls `inject` just before one of `machines` handles
   * such a request. Returns a function that cancels this, or null for any other fault.
   */
  beforeRequest?(
    fault: BaseFault,
    machines: readonly string[],
    inject: () => void,
  ): (() => void) | null;
  /** Whether a fault that is due must wait until the system has recovered from the earlier ones. */
  awaitsRecovery?(fault: BaseFault): boolean;
  /** Whether a control leaves this fault out. */
  isCutOff?(fault: BaseFault): boolean;
  /** Whether events of this kind can fire a trigger. */
  canTrigger(kind: string): boolean;
  /** The returned function gets each such event, and returns null until the trigger fires. */
  watch(trigger: BaseTrigger): (event: never) => TriggerSubjects | null;
  /** The form of a target, for coverage. */
  formOf(target: string): string;
}
