/**
 * The store of known failures: a folder for each, in it a file for each thing that was learned of
 * it, which nobody changes later. So two stores are merged by copying one into the other, and
 * several runs write at once. What a failure is now is the sum of its files, in order of time.
 */
import { createHash, randomBytes } from 'node:crypto';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import type { BasePlan } from '../../harness/scenario/plan.ts';
import { type Toolchain, toolchainSchema } from '../../services/commands/toolchain.ts';
import { noteVersion, upgradedNote } from '../../stored/store.ts';
import { NewerFormatError, readFormatVersion } from '../../stored/version.ts';
import { isOfFlow } from '../../trial/search/shrink/signature.ts';
import { problemOf } from '../files/problem.ts';
import { readLimited } from '../files/read-limited.ts';
import { writeAside } from '../files/write-aside.ts';
import { planText } from '../results/plan-file.ts';
import { responsesFile } from '../results/responses-file.ts';

const mostNoteMiB = 1;
export const mostPlanMiB = 32;
export const storedPlanName = /^plan-[0-9a-f]+\.json$/;

const text = z.string().max(10_000);
const common = { at: z.iso.datetime(), commit: text };

const noteSchema = z.discriminatedUnion('is', [
  /** A sweep came upon it. */
  z.strictObject({
    is: z.literal('seen'),
    ...common,
    /** Name or path of the scenario's file, and what it is called. */
    file: text,
    scenario: text,
    property: text,
    shape: text,
    /** So many seeds of the sweep, and the one that the plan comes from. */
    seeds: z.int().min(1),
    seed: text,
    /** Kinds and roles of the faults that matter; null where it was not shrunk. */
    story: text.nullable(),
    /** The smallest plan: a file of the same folder, and what is in it. */
    plan: z.string().regex(storedPlanName),
    faults: z.int().min(0),
    /** Null where records are sent at a steady rate. */
    records: z.int().min(0).nullable(),
    /** So many faults of the plan took effect, and whether it put the property at risk. */
    effective: z.int().min(0),
    atRisk: z.boolean(),
    /** Rare branches of the cluster's code that it came through before the property broke. */
    marks: z.array(text).default([]),
    /** Of the scenario at that time; null where nobody wrote it down. */
    configuration: text.nullable().default(null),
    /** Of the scenario's `faults` when the plan was found. */
    faultsDigest: text.optional(),
    /** Of what the scenario sent then, and for how long. */
    loadDigest: text.optional(),
    /** The gaps of the failing trial, as entries of `acceptGaps`. */
    gaps: z.array(text).optional(),
    /** That of the real processes with which the plan failed. */
    toolchain: toolchainSchema.optional(),
    /** Every property that those trials violated. Notes without a version do not have it. */
    violated: z.array(text).optional(),
    /** Each property that a service violated in those trials, with its flow or service. */
    subjects: z.array(text).optional(),
    /** An earlier release wrote the note, and this one may give the failure another shape. */
    hasOldShape: z.literal(true).optional(),
  }),
  /** Its plan ran again. */
  z.strictObject({
    is: z.literal('replayed'),
    ...common,
    outcome: z.enum(['still fails', 'fixed', 'no longer reached']),
    /** Set if it still fails, on a toolchain that no earlier note has. */
    toolchain: toolchainSchema.optional(),
  }),
  z.strictObject({ is: z.literal('muted'), ...common, reason: text }),
  z.strictObject({ is: z.literal('unmuted'), ...common }),
]);

export type Note = z.output<typeof noteSchema>;
export type Seen = Extract<Note, { is: 'seen' }>;
export type Outcome = Extract<Note, { is: 'replayed' }>['outcome'];

/** A known failure. */
export interface Known {
  readonly id: string;
  readonly first: Seen;
  readonly last: Seen;
  /** With the smallest plan. */
  readonly smallest: Seen;
  /** Each shape under which it has been seen. */
  readonly sightings: Seen[];
  /** What came of its plan when it ran last; null where it never did since it was seen last. */
  readonly outcome: Outcome | null;
  /** Those of real processes on which it has failed, the newest last. */
  readonly toolchains?: readonly Toolchain[];
  /** Why nobody wants to hear of it; null where it counts. */
  readonly muted: string | null;
  /** The properties that its trials had violated before it was muted; null if that is not known. */
  readonly mutedWith: readonly string[] | null;
  /** The same for `subjects`. Empty if that is not known. */
  readonly mutedSubjects: readonly string[];
}

export const storeFolder = (directory: string): string => join(directory, 'store');

/**
 * Those of a folder, the newest last; `onDamage` is told of files that cannot be read. Throws a
 * NewerFormatError if a later release wrote to the store.
 */
export function readStore(folder: string, onDamage: (problem: string) => void): Known[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .flatMap(({ name }) => summed(name, notesIn(join(folder, name), onDamage)) ?? [])
    .sort((a, b) => compare(a.first.at, b.first.at));
}

/** Returns why it could not be kept; null when it is. */
export function addNote(folder: string, id: string, note: Note): string | null {
  const name = `${note.at.replace(/[:.]/g, '-')}-${randomBytes(4).toString('hex')}.json`;
  return writeAside(join(folder, id), {
    [name]: `${JSON.stringify({ version: noteVersion, ...note }, null, 2)}\n`,
  });
}

/** All that is known of a failure, to be carried into another store. */
export function filesOfFailure(folder: string, id: string): Readonly<Record<string, string>> {
  const own = join(folder, id);
  if (!existsSync(own)) return {};
  const files = readdirSync(own).flatMap((name) => {
    try {
      return name.startsWith('.') ? [] : [[name, readLimited(join(own, name), mostPlanMiB)]];
    } catch {
      // Reading or replaying the store has already reported this file.
      return [];
    }
  });
  return Object.fromEntries(files);
}

/** By its content, so that the same plan is there once. Returns why it could not be kept, too. */
export function addPlan(
  folder: string,
  id: string,
  plan: BasePlan,
  responses?: string,
): { readonly name: string; readonly problem: string | null } {
  const content = planText(plan);
  const name = `plan-${createHash('sha256').update(content).digest('hex').slice(0, 12)}.json`;
  return {
    name,
    problem: writeAside(join(folder, id), { [name]: content, ...responsesFile(name, responses) }),
  };
}

export function notesIn(folder: string, onDamage: (problem: string) => void): Note[] {
  const names = readdirSync(folder).filter((name) => /^\d.*\.json$/.test(name));
  const notes = names.flatMap((name) => {
    const file = join(folder, name);
    try {
      return parseNote(readLimited(file, mostNoteMiB), file);
    } catch (error) {
      if (error instanceof NewerFormatError) throw error;
      onDamage(`ignoring ${file}: ${problemOf(error)}`);
      return [];
    }
  });
  return notes.sort((a, b) => compare(a.at, b.at));
}

function parseNote(content: string, file: string): Note {
  const { version, ...note } = JSON.parse(content);
  if (version !== undefined) readFormatVersion({ version }, file, noteVersion);
  return noteSchema.parse(upgradedNote(note, version));
}

const compare = (a: string, b: string): number => (a < b ? -1 : Number(a > b));

function summed(id: string, notes: readonly Note[]): Known | null {
  const seen = notes.filter((note) => note.is === 'seen');
  const [first, last] = [seen[0], seen.at(-1)];
  if (first === undefined || last === undefined) return null;
  const smallest = seen.reduce((best, one) => (sizeOf(one) < sizeOf(best) ? one : best));
  const replay = notes.findLast((note) => note.is === 'replayed');
  const mute = notes.findLast((note) => note.is === 'muted' || note.is === 'unmuted');
  const beforeMute = seen.filter(({ at }) => at <= (mute?.at ?? ''));
  const lists = beforeMute.map(({ violated }) => violated);
  const isNewer = replay !== undefined && replay.at >= last.at;
  return {
    id,
    first,
    last,
    smallest,
    sightings: [...new Map(seen.map((one) => [`${one.scenario} ${one.shape}`, one])).values()],
    outcome: isNewer ? replay.outcome : null,
    toolchains: notes.flatMap((note) => ('toolchain' in note && note.toolchain) || []),
    muted: mute?.is === 'muted' ? mute.reason : null,
    mutedWith: lists.includes(undefined) ? null : lists.flatMap((list) => list ?? []),
    mutedSubjects: beforeMute.at(-1)?.subjects
      ? beforeMute.flatMap(({ subjects = [] }) => subjects)
      : [],
  };
}

/** Faults count first; what is sent at a steady rate is much. */
const sizeOf = ({ faults, records }: Seen): number => faults * 1e6 + Math.min(records ?? 1e6, 1e6);

/** Whether it is the failure of a flow that only such notes describe. */
export const hasOldShape = ({ sightings }: Known): boolean =>
  sightings.every((one) => one.hasOldShape && isOfFlow(one));

/** The seeds of these scenarios get all their faults even after a loss, which may be muted. */
export const scenariosWithMute = (known: readonly Known[]): Set<string> =>
  new Set(known.flatMap(({ muted, first }) => (muted === null ? [] : first.scenario)));
