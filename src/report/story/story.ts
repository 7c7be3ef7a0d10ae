/**
 * Cuts out of a trace what led to a violation. What concerns its records, its partition, its group
 * and its clients is followed through the trace; of all that the weightiest moments are told, and
 * before them the faults that hit the machines concerned.
 */

import type { TraceRecord } from '../../harness/trace/record.ts';
import type { ViolationReport } from '../../trial/run/result.ts';
import { ClusterState } from '../cluster/state.ts';
import { stepsOf } from '../services.ts';
import { violationInWords } from '../text/words.ts';
import { Causes } from './causes.ts';
import { GroupLife } from './group-life.ts';
import { Lanes } from './lanes.ts';
import type { Moment, Story } from './moment.ts';
import { proofOf } from './proof.ts';
import { QuorumLife } from './quorum-life.ts';
import { type Others, RecordLife } from './record-life.ts';
import { serviceStoryOf } from './service-story.ts';
import { type RecordSubject, type Subject, subjectOf } from './subject.ts';
import { isTrouble, troubleOf } from './trouble.ts';
import { isLossShown, turnOf } from './turn.ts';

export const mostMoments = 7;
const mostLanes = 7;
const mostOfMoment = 9;

export function storyOf(violation: ViolationReport, trace: Iterable<TraceRecord>): Story {
  const steps = stepsOf(violation);
  if (steps.length > 0) return serviceStoryOf(steps, trace);
  const subject = subjectOf(violation);
  const state = new ClusterState();
  const lives = livesOf(subject, state);
  const holders = (): ReadonlySet<string> => new Set(lives.flatMap((life) => life.holders ?? []));
  const lanes = new Lanes({ ...subject, holders }, state);
  const causes = new Causes(subject, state);
  const troubles: Moment[] = [];
  let finalUs = Number.POSITIVE_INFINITY;
  for (const entry of trace) {
    const isAfter = entry.atUs > subject.untilUs;
    const open = isAfter ? lives.filter(({ isOpen }) => isOpen === true) : lives;
    if (open.length === 0) break;
    for (const life of open) life.reach?.(entry.atUs);
    state.apply(entry);
    for (const life of open) life.see(entry);
    lanes.see(entry);
    if (entry.is === 'phase' && entry.phase === 'final-reading') finalUs = entry.atUs;
    if (entry.is === 'fault') causes.see(entry);
    else if (entry.is === 'rpc' && isTrouble(entry, subject))
      troubles.push(troubleOf(entry, state.partitions.get(subject.partition ?? ''), state));
  }
  const shown = proofOf(violation.evidence, subject, { state, finalUs });
  const lived = lives.flatMap(({ moments }) => moments);
  const turn = turnOf([...lived, ...shown], subject);
  // What a node shows of itself is wrong only beside something else, which the case names.
  if (turn?.is === 'seen') shown.push(caseOf(violation, turn.atUs));
  else if (turn === null && !shown.some(({ atUs }) => atUs >= subject.atUs))
    shown.push(caseOf(violation, subject.atUs));
  const moments = chosen({ lived, shown, troubles, turn, causes });
  const place = turn === null ? -1 : moments.indexOf(turn);
  const machines = concerned(moments, subject, state);
  return { moments, turn: place < 0 ? null : place, lanes: lanes.of(machines) };
}

const caseOf = (violation: ViolationReport, atUs: number): Moment => {
  const said = violationInWords(violation);
  return { place: -1, atUs, weight: 7, machines: [], is: 'case', said };
};

interface Known {
  readonly lived: readonly Moment[];
  readonly shown: readonly Moment[];
  readonly troubles: readonly Moment[];
  readonly turn: Moment | null;
  readonly causes: Causes;
}

/** The weightiest of all that is known, and the faults behind them, by time. */
function chosen({ lived, shown, troubles, turn, causes }: Known): Moment[] {
  const turnUs = turn?.atUs ?? Number.POSITIVE_INFINITY;
  const last = lived.findLast((one) => isMereChange(one) && one.atUs <= turnUs);
  const matters = (one: Moment): boolean =>
    isMereChange(one)
      ? one === last
      : one.atUs <= turnUs || (one.is === 'shared-out' ? one.decides : one.is !== 'committed-past');
  const proofs = shown.filter(
    (proof) => !lived.some((one) => isCommit(proof, one) || isLossShown(one, proof)),
  );
  // What a node or a member showed is told once: as what says more.
  const isTold = (one: Moment): boolean =>
    one !== turn && one.place >= 0 && proofs.some((proof) => isSameAct(proof, one));
  const told = unique([...lived.filter((one) => !isTold(one)), ...proofs]);
  const early = troubles.filter(({ atUs }) => atUs < turnUs);
  const weightiest = heaviest([...told.filter(matters), ...early.slice(0, 1)]);
  const behind = causes
    .of(weightiest.filter(({ weight }) => weight > 1))
    .filter(({ atUs }) => atUs <= turnUs);
  return heaviest([...behind, ...weightiest]).toSorted(
    (a, b) => a.atUs - b.atUs || a.place - b.place,
  );
}

/** Of several leaders that have all that they should, only the last matters. */
const isMereChange = (one: Moment): boolean => one.is === 'led' && one.lacks === null;

const isSameAct = (one: Moment, other: Moment): boolean =>
  one.is === 'seen' && one.atUs === other.atUs && one.machines[0] === other.machines[0];

/** Whether the evidence names a commit that a group's life tells of. */
const isCommit = (proof: Moment, lived: Moment): boolean =>
  lived.is === 'committed-past' &&
  proof.is === 'evidence' &&
  proof.evidence.is === 'member' &&
  proof.evidence.does === 'committed' &&
  proof.evidence.by === lived.member;

/** Replicas of a record, and whom the story names: nodes before clients. */
function concerned(
  moments: readonly Moment[],
  { partition, records, group }: Subject,
  state: ClusterState,
): string[] {
  const isOfRecords = records.length > 0 && group === null;
  const replicas = isOfRecords ? state.partitions.get(partition ?? '')?.replicas : undefined;
  // One machine stands for a fault on many, which would otherwise take all lanes.
  const named = moments
    .flatMap(({ machines }) => (machines.length > mostOfMoment ? machines.slice(0, 1) : machines))
    .filter((name) => name !== '');
  const all = [...new Set([...(replicas?.keys() ?? []), ...named])].sort();
  const isNode = (name: string): boolean => [...state.nodes.values()].includes(name);
  const sorted = all.toSorted((a, b) => Number(isNode(b)) - Number(isNode(a)));
  return sorted.slice(0, mostLanes);
}

interface Life {
  readonly moments: readonly Moment[];
  readonly holders?: readonly string[];
  /** Whether it has something to tell from after the violation. */
  readonly isOpen?: boolean;
  /** Called before a record of this time is taken in. */
  reach?(atUs: number): void;
  see(entry: TraceRecord): void;
}

function livesOf(subject: Subject, state: ClusterState): Life[] {
  const { records, partition, group } = subject;
  const lives: RecordLife[] = [];
  const others: Others = {
    isStored: (record) =>
      lives.some((life, at) => life.isStored && isTheSame(records[at]!, record)),
    overtaken: (record) =>
      records.find((one, at) => !lives[at]!.isStored && isBehind(one, record))?.value ?? null,
  };
  for (const record of records) lives.push(new RecordLife(record, state, others));
  const hasResult = (): boolean =>
    lives.some((life, at) => life.isStored && records[at]!.resultOf !== null);
  if (group !== null && partition !== null)
    return [...lives, new GroupLife(subject, state, hasResult)];
  return lives.length > 0 ? lives : [new QuorumLife(state)];
}

const isTheSame = (one: RecordSubject, other: RecordSubject): boolean =>
  one.resultOf === null ? one.value === other.value : one.resultOf === other.resultOf;

/** Whether one was sent before the other, by the same producer, and stands behind it. */
const isBehind = (one: RecordSubject, other: RecordSubject): boolean =>
  one.partition === other.partition &&
  one.fromUs < other.fromUs &&
  one.offset > other.offset &&
  one.acknowledged !== null &&
  one.acknowledged.to === other.acknowledged?.to;

const heaviest = (moments: readonly Moment[]): Moment[] =>
  moments.toSorted((a, b) => b.weight - a.weight || b.atUs - a.atUs).slice(0, mostMoments);

/** Two records of one partition see its leaders change alike. */
function unique(moments: readonly Moment[]): Moment[] {
  const key = (one: Moment): string =>
    one.is === 'led' ? `${one.place} ${one.partition}` : JSON.stringify(one);
  return [...new Map(moments.map((one) => [key(one), one])).values()];
}
