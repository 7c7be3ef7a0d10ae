/**
 * A trace as records: one JSON value a line, the first says which version this is. What is added
 * later, a field or a sort of record, leaves the version as it is; what changes its meaning or goes
 * raises it.
 */
import * as z from 'zod';
import { diskErrorCodes } from '../../host/disk.ts';
import { diskCalls, eventKindNames, processChanges, type TraceEntry } from '../../sim/trace.ts';
import { traceVersion } from '../../stored/trace.ts';

export { traceVersion };

export const traceHeaderSchema = z.strictObject({
  is: z.literal('trace'),
  version: z.int().min(1).max(traceVersion),
  scenario: z.string(),
  seed: z.string(),
});

export type TraceHeader = z.output<typeof traceHeaderSchema>;

/** Where in the trial it happened. */
const place = {
  /** Number of the kernel's event in which it happened, from 1. */
  event: z.int().min(0),
  /** Virtual microseconds since the trial began. */
  atUs: z.int().min(0),
  /** The machine it concerns; empty for the world itself. */
  machine: z.string(),
};

const count = z.int().min(0);

/** An event of the kernel begins: a timer fires, bytes arrive, a disk answers. */
const eventSchema = z.strictObject({
  ...place,
  is: z.literal('event'),
  kind: z.enum(eventKindNames),
  what: z.string(),
});

/** A machine's process starts, ends, or stands still. */
const processSchema = z.strictObject({
  ...place,
  is: z.literal('process'),
  change: z.enum(processChanges),
  detail: z.string().optional(),
});

/** A process uses its disk. `sync` is asked for, `synced` answered, in a later event. */
const diskSchema = z.strictObject({
  ...place,
  is: z.literal('disk'),
  call: z.enum(diskCalls),
  path: z.string(),
  position: count.optional(),
  bytes: count.optional(),
  to: z.string().optional(),
  error: z.enum(diskErrorCodes).optional(),
});

/** A request, from either side of its connection. */
const rpcSchema = z.strictObject({
  ...place,
  is: z.literal('rpc'),
  step: z.enum(['asked', 'received', 'answered', 'heard', 'failed']),
  /** The other end, `host:port`. */
  peer: z.string(),
  api: z.string(),
  version: count,
  correlationId: count,
  /** Names of the error codes in the answer, each once. */
  errors: z.array(z.string()),
  /** Why no answer will come; null otherwise. */
  failure: z
    .enum(['refused', 'connect-timeout', 'disconnected', 'timeout', 'malformed', 'closed'])
    .nullable(),
});

/** The cluster shows something: leaders, followers, votes, high watermarks, appends. */
const observationSchema = z.strictObject({
  ...place,
  is: z.literal('observation'),
  observation: z.looseObject({ kind: z.string(), node: z.int() }),
});

/** An event of the observed history, for a service or the load. */
const observedSchema = z.strictObject({
  ...place,
  is: z.literal('observed'),
  observed: z.looseObject({ is: z.string(), incarnation: count, atUs: count }),
});

const faultSchema = z.strictObject({
  ...place,
  is: z.literal('fault'),
  step: z.enum(['begins', 'ends', 'skipped']),
  /** Its place in the plan. */
  id: count,
  kind: z.string(),
  target: z.string(),
  machines: z.array(z.string()).optional(),
  durationMs: count.optional(),
  story: z.string().optional(),
  skipped: z.string().optional(),
  action: z.string().optional(),
});

export const phaseNames = [
  'set-up',
  'warm-up',
  'chaos',
  'healing',
  'calm',
  'final-reading',
] as const;

export type PhaseName = (typeof phaseNames)[number];

/** A phase of the trial begins. */
const phaseSchema = z.strictObject({ ...place, is: z.literal('phase'), phase: z.enum(phaseNames) });

/** A process says something to its operator. */
const logSchema = z.strictObject({
  ...place,
  is: z.literal('log'),
  level: z.enum(['debug', 'info', 'warn', 'error']),
  message: z.string(),
});

/** The trial itself has noted something. */
const noteSchema = z.strictObject({
  ...place,
  is: z.literal('note'),
  label: z.string(),
  detail: z.string(),
});

export const traceRecordSchema = z.discriminatedUnion('is', [
  eventSchema,
  processSchema,
  diskSchema,
  rpcSchema,
  observationSchema,
  observedSchema,
  faultSchema,
  phaseSchema,
  logSchema,
  noteSchema,
]);

export type TraceRecord = z.output<typeof traceRecordSchema>;
type WithoutPlace<Record> = Record extends unknown ? Omit<Record, keyof typeof place> : never;
export type TraceRecordFact = WithoutPlace<TraceRecord>;
export type TraceSort = TraceRecord['is'];

/** Sorts of record, with what each is about. */
export const traceSorts: Readonly<Record<TraceSort, string>> = {
  event: 'a simulator event starts: a timer, arriving bytes or a completed disk operation',
  process: 'a process starts, exits or is paused',
  disk: 'a process reads, writes or syncs a file',
  rpc: 'a request or response, as seen from either end of its connection',
  observation: 'the cluster emits an event: a leader change, a vote, a high watermark, an append',
  fault: 'a fault starts, ends or is skipped',
  observed: 'a service or the load produces, is delivered records, commits, joins a group or exits',
  phase: 'a phase of the trial begins',
  log: 'a process writes a log line',
  note: 'the trial adds a note',
};

export function recordOf(entry: TraceEntry): TraceRecord {
  const { time: atUs, event, machine } = entry;
  return { event, atUs, machine, ...factOf(entry) } as TraceRecord;
}

/** What a record says beside its place. */
export const factOf = ({ fact }: TraceEntry): TraceRecordFact =>
  (fact.is === 'told' ? fact.about : fact) as TraceRecordFact;
