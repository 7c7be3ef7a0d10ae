/**
 * Verifies one flow: each input has the outputs that `delivery` requires, in the declared order,
 * and no output lacks an input. Only committed records count. What an output says beyond its id is
 * verified only with `value`.
 */

import type { Micros } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { microsToMs } from '../../../base/time.ts';
import { holds, reported } from '../../../harness/check/exit.ts';
import type { About, BaseProperty } from '../../../harness/check/property.ts';
import { contentStory } from '../../causes/content.ts';
import { duplicateStory } from '../../causes/duplicate.ts';
import { type FlowStory, withCode } from '../../causes/flow-story.ts';
import { bestLossStory } from '../../causes/loss.ts';
import { unexpectedStory } from '../../causes/unexpected.ts';
import type { ServiceContext } from '../../context/context.ts';
import type { ById, End, EndSource, FailedWrite, Item } from '../../context/end.ts';
import type { DeclaredEnd, Ends } from '../../declared/ends.ts';
import { endsOf, nameOfEnds } from '../../declared/ends.ts';
import type { Flow } from '../../declared/flow.ts';
import { inputAfterCutoff, spoiledInput, unidentifiedRequest } from '../../findings/excuses.ts';
import { keyOfFlow, type Tell } from '../../findings/findings.ts';
import { compareContent } from '../../flow/content.ts';
import { Filter } from '../../flow/filter.ts';
import { CallbackError, Items } from '../../flow/items.ts';
import {
  byId,
  intact,
  missingIds,
  ofUnidentified,
  repeatedIds,
  withoutSpoiled,
} from '../../flow/match.ts';
import { Ages } from '../../flow/old-outputs.ts';
import { type CheckedRead, needsControl } from '../../flow/old-records.ts';
import { writesSeen } from '../../flow/outlets.ts';
import { sampleOf } from '../../flow/sample.ts';
import { type FlowCase, failedWrites } from '../../journey/effects.ts';
import {
  mayBeRetried,
  type Whereabouts,
  wasDeleted,
  whereaboutsOf,
} from '../../journey/whereabouts.ts';
import type { Lane } from '../../recovery/lane.ts';
import { StoredRecords } from '../../recovery/stored.ts';
import { brief } from '../../story/brief.ts';
import {
  flowAtLeastOnce,
  flowAtMostOnce,
  flowContent,
  flowOrder,
  flowOutputHasInput,
  flowProperties,
} from '../properties.ts';
import { lacksOfServices } from '../works.ts';
import { lanesOfFlow } from './lanes.ts';
import { checkOrder } from './order.ts';

export class FlowCheck {
  readonly name: string;
  readonly properties = flowProperties;
  /** `conclude` fills these. The outputs include the dead letters. */
  outputs: readonly Item[] = [];
  deadLetters: readonly Item[] = [];
  /** Set by `conclude` if an end cannot be read, or if a callback has thrown. */
  error: string | null = null;
  readonly #context: ServiceContext;
  readonly #flow: Flow;
  readonly #ends: Ends<End>;
  readonly #items: Items;
  readonly #filter: Filter;
  /** The inputs that must have their outputs by the end. */
  #required: readonly Item[] = [];
  #problem: string | null = null;

  constructor(context: ServiceContext, flow: Flow, sourceOf: (end: DeclaredEnd) => EndSource) {
    const { name, from, to, deadLetter } = endsOf(flow);
    const open = (ends: readonly DeclaredEnd[]): End[] =>
      ends.map((end) => ({ ...end, source: sourceOf(end) }));
    this.name = `flow ${name}`;
    this.#context = context;
    this.#flow = flow;
    this.#ends = { name, from: open(from), to: to.map(open), deadLetter: open(deadLetter) };
    this.#items = new Items(context, this.#ends.deadLetter);
    this.#filter = new Filter(flow);
  }

  get lanes(): Lane[] {
    return lanesOfFlow(this.#flow, this.#ends, this.#items, this.#filter);
  }

  get reads(): CheckedRead[] {
    const { name, from, to, deadLetter } = this.#ends;
    const idsAt = (ends: readonly End[]): Set<string> =>
      new Set(this.#items.at(ends).flatMap(({ ids }) => ids));
    return [...to.flat(), ...deadLetter].filter(needsControl).map((end) => ({
      end,
      isAbout: ({ flow }) => flow === name,
      ids: () => ({ inputs: idsAt(from), outputs: idsAt([end]) }),
    }));
  }

  /** Makes the lanes leave out the inputs up to `untilUs` that the filter rejects. */
  askFilterUntil(untilUs: Micros): void {
    this.#filter.earlyUntilUs = Math.max(this.#filter.earlyUntilUs, untilUs);
  }

  /** Requires outputs for the inputs that exist now. Returns how many those are. */
  requireInputs(): number {
    if (this.#required.length === 0) this.#items.afterLoad();
    this.#unlessBroken(() => {
      this.#required = this.#items
        .at(this.#ends.from)
        .filter((one) => !one.spoiled && !one.isOptional && this.#filter.passes(one));
    });
    return this.#required.length;
  }

  /** Whether a required input still lacks an output. */
  isWaiting(): boolean {
    return this.missing.length > 0;
  }

  /** The ids of the required inputs that lack an output. */
  get missing(): string[] {
    if (this.#flow.delivery === 'at-most-once' || this.#unreadable !== null) return [];
    const { to, deadLetter } = this.#ends;
    let missing: string[] = [];
    this.#unlessBroken(() => {
      const [required, dead] = [byId(this.#required), byId(this.#items.at(deadLetter))];
      missing = to.flatMap((ends) =>
        missingIds(this.#flow, required, byId(this.#items.at(ends)), dead),
      );
    });
    return missing;
  }

  /**
   * `isBlocked`: another violation already explains why this service has no output for a record.
   * Before `loadUs`, the load had sent nothing.
   */
  conclude(isBlocked: (service: string, cause: string) => boolean, loadUs: Micros): void {
    this.#problem ??= this.#unreadable;
    this.error = this.#problem;
    this.#unlessBroken(() => this.#conclude(isBlocked, loadUs));
    if (this.#problem !== null)
      this.#context.findings.inconclusive.push(`${this.name}: ${this.#problem}`);
  }

  #conclude(isBlocked: (service: string, cause: string) => boolean, loadUs: Micros): void {
    const ends = this.#ends;
    const { warnings } = this.#context.findings;
    const all = this.#items.at(ends.from);
    const inputs = byId(all.filter((one) => this.#filter.passes(one)));
    const ages = new Ages(this.#context, all, loadUs);
    const withoutFixtures = (items: readonly Item[]): Item[] =>
      items.filter((one) => !ages.isFixture(one));
    const allDead = this.#items.at(ends.deadLetter);
    const dead = withoutFixtures(allDead);
    this.outputs = this.deadLetters = dead;
    const spoiled = all.filter((one) => one.spoiled);
    for (const { spoiled: content, sequence, record } of spoiled) {
      const message = `offset ${record.offset} of ${sequence} is a bad record (${content}), and needs no output`;
      warnings.add(spoiledInput, ends.name, message, 1, content);
    }
    const of = (destination: readonly End[], outputs: ById): FlowCase => ({
      context: this.#context,
      ends,
      destination,
      inputs,
      outputs,
      usesCode: false,
    });
    for (const destination of ends.to) {
      const items = this.#items.at(destination);
      const [found, written] = [byId(items), withoutFixtures(items)];
      const outcomes = byId([...items, ...allDead]);
      const [caused, own] = [of(destination, ages.caused(found)), of(destination, byId(written))];
      this.outputs = this.outputs.concat(written);
      if (written.length < items.length) {
        const message = `${nameOfEnds(destination)} had records before the services started`;
        warnings.add('fixture', ends.name, message, items.length - written.length);
      }
      this.#checkMissing(of(destination, found), byId(allDead), isBlocked);
      const doubt = this.#checkAges(ages, outcomes);
      // With one destination, an output and a dead letter are two outcomes of one input.
      this.#checkRepeated(of(destination, ages.copies(ends.to.length === 1 ? outcomes : found)));
      this.#checkOrder(caused);
      this.#checkContent(own);
      this.#checkUnexpected(own, all);
      if (inputs.size > 0 && caused.outputs.size === 0)
        this.#problem ??=
          doubt === undefined
            ? `${nameOfEnds(destination)} received no output, so nothing was checked. Writes seen: ${writesSeen(this.#context)}`
            : `${doubt}. No output is newer, so nothing was checked: remove the old records, or give the inputs other ids`;
    }
    if (dead.length > 0) {
      const known = byId(all);
      const letters = withoutSpoiled(dead, known, spoiled);
      this.#checkUnexpected(of(ends.deadLetter, byId(letters)), all, true);
      const message = `${dead[0]!.ids.join(', ') || 'a record without an id'} went to ${nameOfEnds(ends.deadLetter)}`;
      warnings.add('dead-lettered', ends.name, message, dead.length);
    }
    if (intact(inputs).length > 0) return holds;
    if (spoiled.length > 0) {
      this.#problem = 'every input was a bad record, so nothing was checked';
      return reported;
    }
    const why = all.length === 0 ? 'had no input' : 'had no input that passes `filter` and `id`';
    this.#problem = `${nameOfEnds(ends.from)} ${why}, so nothing was checked`;
  }

  #checkMissing(given: FlowCase, dead: ById, isBlocked: (s: string, c: string) => boolean): void {
    const { findings } = this.#context;
    const { name } = this.#ends;
    const { inputs, outputs } = given;
    const to = nameOfEnds(given.destination);
    const absent = missingIds(this.#flow, byId(this.#required), outputs, dead);
    const inputOf = (id: string): Item => inputs.get(id)!.find((one) => !one.isOptional)!;
    const { deleted = [], missing = [] } = Object.groupBy(absent, (id) =>
      wasDeleted(given, id, inputOf(id)) ? 'deleted' : 'missing',
    );
    if (deleted.length > 0) {
      const message = `the trial deleted ${deleted[0]} before a service had finished it`;
      findings.warnings.add('removed-before-delivery', name, message, deleted.length);
    }
    const late = missingIds(this.#flow, byId(intact(inputs)), outputs, dead).length - absent.length;
    if (late > 0) {
      const message = `inputs written while the services were stopping did not reach ${to}`;
      findings.warnings.add(inputAfterCutoff, name, message, late);
    }
    if (this.#flow.delivery !== 'at-most-once' && this.#required.length > 0)
      atRisk(flowAtLeastOnce);
    else if (this.#flow.delivery !== 'at-most-once' && late > 0)
      this.#problem ??=
        'every input came while the services were stopping, so loss was not checked';
    if (missing.length === 0) return holds;
    if (this.#flow.delivery === 'at-most-once') {
      const message = `${missing[0]} never reached ${to}`;
      findings.warnings.add('lost-at-most-once', name, message, missing.length);
      return reported;
    }
    if (this.#mayLackEntries([...given.destination, ...this.#ends.deadLetter])) return reported;
    const losses = sampleOf(this.#context, missing, inputs)
      .map((id) => {
        const item = inputOf(id);
        return { id, item, ...whereaboutsOf(given, id, item) };
      })
      .filter((one) => !isBlocked(one.service, one.cause) && !mayBeRetried(given, one.id, one));
    // What can excuse one loss does not excuse the others.
    const lacks = lacksOfServices(this.#context);
    const rank = (one: Whereabouts): number =>
      (lacks.has(one.service) ? 0 : 2) + Number(one.isFinal);
    const firmest = losses.filter((one) => losses.every((other) => rank(other) <= rank(one)));
    if (firmest[0] === undefined) return reported;
    const seen = outputs.size === 0 && { writesSeen: writesSeen(this.#context) };
    const about = { id: firmest[0].id, to, count: missing.length, ...seen };
    this.#report(flowAtLeastOnce, given, firmest[0].item, about, missing, (view) => {
      const told = bestLossStory(view, firmest);
      return { ...told, ...this.#stillStored(inputs.get(told.id)![0]!, told.id) };
    });
  }

  /** Reports a gap for inputs that would be lost without old records, and returns its message. */
  #checkAges(ages: Ages, outcomes: ById): string | undefined {
    if (this.#flow.delivery === 'at-most-once') return undefined;
    const required = byId(this.#required.filter((one) => ages.isNewInput(one)));
    const lacking = (some: ById): Set<string> =>
      new Set(missingIds(this.#flow, required, some, new Map()));
    const ids = lacking(ages.caused(outcomes)).difference(lacking(outcomes));
    const [id] = ids;
    if (id === undefined) return undefined;
    const old = outcomes.get(id)!.find((one) => ages.of(one, id) !== 'new')!;
    const message = ages.doubtAbout(old, id);
    this.#context.findings.warnings.add('old-output', this.#ends.name, message, ids.size);
    return message;
  }

  #stillStored({ origin }: Item, id: string): { storedIn: string; waitedMs: number } | null {
    const storedIn = new StoredRecords(this.#context).knownPlaceOf(id);
    const waitedMs = Math.floor(microsToMs(this.#context.now() - origin.atUs) / 1_000) * 1_000;
    return storedIn === null ? null : { storedIn, waitedMs };
  }

  #checkRepeated(given: FlowCase): void {
    const { findings } = this.#context;
    const { name } = this.#ends;
    const isAllowed = (this.#flow.delivery ?? 'at-least-once') === 'at-least-once';
    if (!isAllowed && given.outputs.size > 0) atRisk(flowAtMostOnce);
    const repeated = repeatedIds(this.#flow, given.inputs, given.outputs);
    const [id] = repeated;
    if (id === undefined) return holds;
    const outputs = given.outputs.get(id)!;
    const to = nameOfEnds([...new Set(outputs.map(({ end }) => end))]).replaceAll(' or ', ' and ');
    if (isAllowed) {
      const message = `${id} reached ${to} ${outputs.length} times`;
      findings.warnings.add('duplicate-at-least-once', name, message, repeated.length);
      return reported;
    }
    const about = { id, to, count: repeated.length, outputs: outputs.length };
    this.#report(flowAtMostOnce, given, outputs.at(-1)!, about, repeated, (view) =>
      duplicateStory(view, id),
    );
  }

  #checkOrder(given: FlowCase): void {
    const problem = checkOrder(this.#flow, given, (...found) =>
      this.#report(flowOrder, given, ...found),
    );
    this.#problem ??= problem;
  }

  #checkContent(given: FlowCase): void {
    const { compared, wrong } = compareContent(this.#flow, given.inputs, given.outputs);
    if (compared > 0) atRisk(flowContent);
    else if (this.#flow.value !== undefined && given.outputs.size > 0)
      this.#problem ??= 'no output is of an intact input, so `value` was not checked';
    if (wrong[0] === undefined) return holds;
    const { id, output: item, expected, actual } = wrong[0];
    const to = nameOfEnds(given.destination);
    const about = {
      id,
      to,
      count: wrong.length,
      expected: brief(expected, 200),
      actual: brief(actual, 200),
    };
    const ids = wrong.map((one) => one.id);
    this.#report(flowContent, given, item, about, ids, (view) => contentStory(view, id, item));
  }

  #checkUnexpected(given: FlowCase, all: readonly Item[], mayBeFiltered = false): void {
    const unfiltered = byId(all);
    if (given.outputs.size > 0) atRisk(flowOutputHasInput);
    const known = mayBeFiltered ? unfiltered : given.inputs;
    const allowed = this.#allowedWithoutInput(given, all, unfiltered);
    const candidates = [...given.outputs.keys()].filter((id) => !known.has(id) && !allowed.has(id));
    const writeOf = (id: string): FailedWrite | undefined => failedWrites(this.#ends.from, id)[0];
    // An input that was lost after it was read did exist. That loss is reported as such.
    const unexpected = candidates.filter(
      (id) => unfiltered.has(id) || writeOf(id)?.fate !== 'lost',
    );
    const [id] = unexpected;
    if (id === undefined) return holds;
    if (this.#mayLackEntries(this.#ends.from)) return reported;
    const about = { id, to: nameOfEnds(given.destination), count: unexpected.length };
    this.#report(flowOutputHasInput, given, given.outputs.get(id)![0]!, about, unexpected, (view) =>
      unexpectedStory(view, id, unfiltered.get(id)?.[0], writeOf(id)),
    );
  }

  /** `item` is the input or output of `facts.id`, and `ids` are all that fail in this way. */
  #report<Case extends About & { service: string; cause: string; id: string }>(
    property: BaseProperty<Case>,
    given: FlowCase,
    item: Item,
    facts: Omit<Case, 'service' | 'cause' | 'flow'> & { id: string },
    ids: readonly string[],
    tell: (given: FlowCase) => FlowStory<Case['cause']>,
  ): void {
    const { findings } = this.#context;
    const { service, cause, machines, ...excusable } = whereaboutsOf(given, facts.id, item);
    const about = { service, cause, flow: this.#ends.name, ...facts } as unknown as Case;
    findings.flows.set(keyOfFlow(property.name, about), { ids, service, cause, machines });
    const told: Tell<Case> = () => {
      const { story, ...details } = tell(withCode(given));
      return { story, about: details as Partial<Case> };
    };
    findings.violation(property, about, told, null, service, excusable);
  }

  #allowedWithoutInput(given: FlowCase, inputs: readonly Item[], known: ById): Set<string> {
    const { sharedOutput = false } = this.#flow;
    const unknown = [...given.outputs.keys()].filter((id) => !known.has(id));
    const ids = sharedOutput ? unknown : ofUnidentified(unknown, given.outputs, inputs);
    if (ids.length > 0) {
      const source = sharedOutput
        ? 'is from no input of this flow'
        : 'may be from a failed request';
      const message = `${ids[0]} in ${nameOfEnds(given.destination)} ${source}`;
      const rule = sharedOutput ? 'shared-output' : unidentifiedRequest;
      this.#context.findings.warnings.add(rule, this.#ends.name, message, ids.length);
    }
    return new Set(ids);
  }

  /** If true, the flow is inconclusive: a missing record may have been on an unread connection. */
  #mayLackEntries(ends: readonly End[]): boolean {
    const end = ends.find(({ source }) => source.unread);
    if (end !== undefined)
      this.#problem ??= `records are missing in ${nameOfEnds([end])}, but they may have been written: ${end.source.unread}`;
    return end !== undefined;
  }

  /** Why an end cannot be read; null if all can. */
  get #unreadable(): string | null {
    const { from, to, deadLetter } = this.#ends;
    const end = [...from, ...to.flat(), ...deadLetter].find(({ source }) => source.problem);
    return end === undefined ? null : `${nameOfEnds([end])} failed: ${end.source.problem}`;
  }

  #unlessBroken(act: () => void): void {
    if (this.#problem !== null) return reported;
    try {
      act();
    } catch (error) {
      if (!(error instanceof CallbackError)) throw error;
      this.#problem = this.error = error.message;
    }
  }
}
