/** Explains a violation of a flow in a step that may fail, and that no verdict depends on. */

import { handlingsOf } from '../../effects/handlings.ts';
import { type Item, oncePer } from '../../flow/end.ts';
import { type FlowCase, serviceOf } from '../journey/effects.ts';
import { Story } from '../story.ts';

export interface Told<Cause extends string> {
  readonly story: Story;
  readonly service: string;
  readonly cause: Cause | 'unexplained';
}

/**
 * `seen` is by the history alone, so it is the same in every run of a seed. `best` also uses what
 * instrumented code has recorded. If `tell` throws, the story has only `item`.
 */
export function explained<T extends Told<string>>(
  given: FlowCase,
  { item, id }: { readonly item: Item; readonly id: string },
  tell: (given: FlowCase) => T,
): Record<'seen' | 'best', Told<T['cause']> & Partial<T>> {
  const { context } = given;
  const attempt = (view: FlowCase): T | undefined => {
    try {
      return tell(view);
    } catch (error) {
      context.findings.warnings.add(
        'story-failed',
        given.ends.name,
        `the story of ${id} failed: ${error}`,
      );
      return undefined;
    }
  };
  const bare = (): Told<'unexplained'> => {
    const story = new Story(context);
    story.add(item.origin, { did: 'emit', record: id, to: item.end.name });
    const [output] = given.outputs.get(id) ?? given.outputs.values().next().value ?? [];
    const service = output ? serviceOf(context, output.origin) : context.processes.all[0]?.service;
    return { story, service: service ?? item.origin.machine, cause: 'unexplained' };
  };
  const seen = attempt(given) ?? (bare() as T);
  const isRecorded = context.processes.all.some((one) => handlingsOf(one).length > 0);
  return { seen, best: (isRecorded && attempt(withCode(given))) || seen };
}

const withCode = oncePer((given: FlowCase): FlowCase => ({ ...given, usesCode: true }));
