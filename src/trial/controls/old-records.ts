/**
 * Tests whether a `read` or `file` end has records from before the trial. Each control runs the
 * scenario without faults, and with at most one input of each load. Only a preload for look-ups
 * stays whole.
 */

import { decide } from '../../harness/run/execute.ts';
import { endsOfExpected } from '../../kafka-services/results/declare.ts';
import { flowAtLeastOnce } from '../../services/checks/properties.ts';
import { nameOfEnds } from '../../services/declared/ends.ts';
import { Warnings } from '../../services/findings/warnings.ts';
import { CallbackError } from '../../services/flow/items.ts';
import {
  acceptsOldRecords,
  type CheckedRead,
  type ControlIds,
  doubtAbout,
  hasHostFiles,
  keepsOutputs,
  oldId,
  oldRecords,
  undecidedId,
  whyMayBeOld,
} from '../../services/flow/old-records.ts';
import { ReadEnd } from '../../services/machines/real/read-end.ts';
import type { FinishedTrial } from '../run/experiment.ts';
import { environmentOf } from '../scenario/environment.ts';
import { SharedControls, sharedPlan, withUsualStarts } from './shared.ts';

const noInput = -1;
/**
 * The number of the input that each control sends. Two controls are enough, unless the service
 * stores nothing for one of their inputs, or they have the same id.
 */
const sentInputs = [0, 1, 2, 3];
/** The result of a control has the ids of each `read` or `file` end. */
const shared = new SharedControls<readonly ControlIds[]>(80);

const readsOf = ({ experiment }: FinishedTrial): CheckedRead[] =>
  (experiment.services?.flows ?? []).flatMap((one) => ('reads' in one ? one.reads : []));

function idsIn(run: FinishedTrial, at: number): ControlIds {
  const read = readsOf(run)[at];
  const source = read?.end.source;
  if (source === undefined || (source instanceof ReadEnd && !source.isFinal))
    return run.facts.unfinished ?? 'the run ended early';
  try {
    return source.problem ?? read!.ids();
  } catch (error) {
    if (error instanceof CallbackError) return error.message;
    throw error;
  }
}

async function idsWith(done: FinishedTrial, onlyInput: number): Promise<readonly ControlIds[]> {
  const { start } = done;
  const { scenario } = start;
  const environment = environmentOf({ ...done.experiment.plan, snapshots: undefined });
  const { activities: _, ...plan } = withUsualStarts(sharedPlan(start, 0), scenario);
  const checked = scenario.expect.flatMap(endsOfExpected).map(({ name }) => name);
  // A service may need all the records that a preload gives it for look-ups.
  const onlyInputs = scenario.load.map(({ preload, topic }) =>
    preload && !checked.includes(topic) ? null : onlyInput,
  );
  // A load makes its first inputs within the start of the trial, and sends at most one.
  const { length } = sentInputs;
  const load = scenario.load.map((one, at) =>
    onlyInputs[at] === null
      ? one
      : { ...one, count: Math.min(one.count ?? length, length), perSecond: 100 },
  );
  const ids = await shared.resultOf(start, {
    dependsOn: [onlyInput, environment],
    plan: { ...plan, ...environment, phases: { ...plan.phases!, warmUpMs: 0 } },
    scenario: { load, acceptGaps: [oldRecords] },
    options: { purpose: 'a control for old records', onlyInputs },
    read: (control) => readsOf(done).map((_, at) => idsIn(control, at)),
  });
  return ids instanceof Error ? readsOf(done).map(() => ids.message) : ids;
}

/** Old records can hide a loss, and can look like a duplicate or a wrong output. */
export async function withOldRecordsControl(done: FinishedTrial): Promise<FinishedTrial> {
  const { scenario } = done.start;
  const accepted = scenario.acceptGaps ?? [];
  // A control would change the host's files, so none runs with them.
  const isOnHost = hasHostFiles(scenario);
  const subjectOf = ({ end }: CheckedRead): string => (isOnHost ? 'hostFiles' : end.name);
  const isOpen = (read: CheckedRead): boolean => !acceptsOldRecords(subjectOf(read), accepted);
  const reads = readsOf(done);
  if (!reads.some(isOpen)) return done;
  const { verdict } = decide(done).result;
  if (verdict === 'inconclusive') return done;
  const { facts, measured } = done;
  for (const [at, read] of reads.entries()) {
    const own = idsIn(done, at);
    if (!isOpen(read) || typeof own === 'string') continue;
    const doubted = (facts.violations ?? []).filter(
      ({ property, about }) => property !== flowAtLeastOnce.name && read.isAbout(about),
    );
    const named = doubted.map(({ about }) => String(about.id ?? about.key));
    const ids = [...own.outputs.intersection(own.inputs), ...named];
    // The lines of a file were written in this trial, so their violations are real.
    const isFile = read.end.read === undefined;
    if (verdict === 'fail' && (named.length === 0 || isFile)) continue;
    // A wrong output that needs an input is the service's bug.
    const inputs = verdict === 'fail' ? [noInput] : scenario.load.length > 0 ? sentInputs : [];
    const controls: ControlIds[] = [];
    for (const input of isOnHost ? [] : inputs)
      if (oldId(ids, controls) === undefined && undecidedId(ids, controls) !== undefined)
        controls.push((await idsWith(done, input))[at]!);
    const doubt = isOnHost && ids.length > 0 ? keepsOutputs : doubtAbout(ids, controls);
    // Only evidence overturns a failure.
    if (doubt === null || (verdict === 'fail' && oldId(ids, controls) === undefined)) continue;
    const [{ name }, subject] = [read.end, subjectOf(read)];
    const added = new Warnings();
    const properties = [...new Set(doubted.map(({ property }) => property))].join(', ');
    const overturned = properties && `, so a violation of ${properties} does not count`;
    added.add(oldRecords, subject, `${name} may have records from before the trial${overturned}`);
    return {
      ...done,
      facts: {
        ...facts,
        violations: (facts.violations ?? []).filter((one) => !doubted.includes(one)),
        unchecked: `${nameOfEnds([read.end])} ${whyMayBeOld(doubt, subject, accepted)}`,
      },
      measured: { ...measured, warnings: [...(measured.warnings ?? []), ...added.all] },
    };
  }
  return done;
}
