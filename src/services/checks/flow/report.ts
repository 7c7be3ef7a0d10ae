/** What the checks of one flow share, and how they report a violation. */

import type { About, BaseProperty } from '../../../harness/check/property.ts';
import { type FlowStory, withCode } from '../../causes/flow-story.ts';
import type { ServiceContext } from '../../context/context.ts';
import type { End, Item } from '../../context/end.ts';
import type { Ends } from '../../declared/ends.ts';
import { nameOfEnds } from '../../declared/ends.ts';
import type { Flow } from '../../declared/flow.ts';
import { keyOfFlow, type Tell } from '../../findings/findings.ts';
import type { FlowCase } from '../../journey/effects.ts';
import { whereaboutsOf } from '../../journey/whereabouts.ts';

/** One flow at the end of its trial. */
export interface Checking {
  readonly context: ServiceContext;
  readonly flow: Flow;
  readonly ends: Ends<End>;
  /** The inputs that must have their outputs. */
  readonly required: readonly Item[];
  /** Makes the flow inconclusive. The first reason is kept. */
  noteProblem(reason: string): void;
}

/** Reports a violation. `item`: the input or output of `facts.id`. `ids`: all affected ids. */
export function report<Case extends About & { service: string; cause: string; id: string }>(
  check: Checking,
  property: BaseProperty<Case>,
  given: FlowCase,
  item: Item,
  facts: Omit<Case, 'service' | 'cause' | 'flow'> & { id: string },
  ids: readonly string[],
  tell: (given: FlowCase) => FlowStory<Case['cause']>,
): void {
  const { findings } = check.context;
  const { service, cause, machines, ...excusable } = whereaboutsOf(given, facts.id, item);
  const about = { service, cause, flow: check.ends.name, ...facts } as unknown as Case;
  findings.flows.set(keyOfFlow(property.name, about), { ids, service, cause, machines });
  const told: Tell<Case> = () => {
    const { story, ...details } = tell(withCode(given));
    return { story, about: details as Partial<Case> };
  };
  findings.violation(property, about, told, null, service, excusable);
}

/** Whether an end had traffic that Ordeal could not decode. If so, marks the flow inconclusive. */
export function mayLackEntries(check: Checking, ends: readonly End[]): boolean {
  const end = ends.find(({ source }) => source.unread);
  if (end !== undefined)
    check.noteProblem(
      `records are missing in ${nameOfEnds([end])}, but they may have been written: ${end.source.unread}`,
    );
  return end !== undefined;
}
