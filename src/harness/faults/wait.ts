/**
 * Lets a fault with `waitMs` wait for a moment at which it applies. A plan cannot know when a
 * machine is back, a leader is elected or a replica has caught up, so the trial finds that moment.
 */
import { msToMicros } from '../../base/time.ts';
import type { Machine } from '../../sim/machine.ts';
import { isUp } from './controls/is-up.ts';
import type { BaseFault } from './fields.ts';
import { destroysData, type Harm } from './harm.ts';
import type { FaultRules } from './rules.ts';
import type { BaseStage } from './targets/target.ts';

/** What the targets `previous target`, `trigger node` and `trigger client` mean for one fault. */
export type Subjects = Omit<BaseStage, 'topology'>;

const retryUs = msToMicros(100);

/**
 * Calls `inject` once: as soon as the fault applies, or when `waitMs` has passed. Returns a
 * function that cancels the wait, or null if `inject` has already been called.
 */
export function whenApplicable(
  rules: FaultRules,
  fault: BaseFault,
  subjects: Subjects,
  inject: () => void,
): (() => void) | null {
  const { world } = rules.context;
  const deadlineUs = world.now + msToMicros(fault.waitMs ?? 0);
  let isOver = false;
  let stopWatching: (() => void) | null = null;
  const cancel = (): void => {
    isOver = true;
    stopWatching?.();
  };
  const finish = (): void => {
    cancel();
    inject();
  };
  const attempt = (): void => {
    if (isOver) return;
    stopWatching?.();
    const leftUs = deadlineUs - world.now;
    const machines = leftUs > 0 ? exposedMachines(rules, fault, subjects) : [];
    const isReady = machines.length > 0;
    stopWatching = isReady ? (rules.beforeRequest?.(fault, machines, finish) ?? null) : null;
    if (leftUs <= 0 || (isReady && stopWatching === null)) finish();
    else world.schedule(Math.min(retryUs, leftUs), 'fault waits', attempt);
  };
  attempt();
  return isOver ? null : cancel;
}

/** The machines on which the fault could act now. Empty if the fault budget does not allow it. */
function exposedMachines(rules: FaultRules, fault: BaseFault, subjects: Subjects): string[] {
  const machines = rules.resolve(fault.target, subjects);
  if (machines.length === 0) return [];
  const { counted, affected } = rules.place(fault, machines);
  const { harm } = rules.kindOf(fault);
  const exposed = affected.filter((name) => isExposed(rules.context.world.machine(name), harm));
  return exposed.length > 0 && rules.budget.unmetNeed(fault, counted) === null ? exposed : [];
}

/** A crashed process still has a page cache to lose, and a paused one can still be killed. */
function isExposed(machine: Machine, harm: Harm): boolean {
  if (destroysData(harm)) return machine.state !== 'off';
  return harm === 'ends-process' ? isUp(machine) : machine.state === 'running';
}
