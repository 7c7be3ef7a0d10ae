/**
 * All kinds of fault, and faults as data: the schema of a fault in a plan comes from the kinds. A
 * new kind is a file in `kinds/` and two lines here; a scenario brings kinds of its own, which have
 * the same shape and are handed to whoever asks for one by its name.
 */
import * as z from 'zod';
import { commonFields } from '../../harness/faults/fields.ts';
import type { AnyFaultKind } from '../../harness/faults/kind.ts';
import { bridge } from '../../harness/faults/kinds/bridge.ts';
import { clockDrift } from '../../harness/faults/kinds/clock-drift.ts';
import { clockJump } from '../../harness/faults/kinds/clock-jump.ts';
import { clog } from '../../harness/faults/kinds/clog.ts';
import { crash } from '../../harness/faults/kinds/crash.ts';
import { failedSync } from '../../harness/faults/kinds/failed-sync.ts';
import { flappingLink } from '../../harness/faults/kinds/flapping-link.ts';
import { fullDisk } from '../../harness/faults/kinds/full-disk.ts';
import { ignoredSync } from '../../harness/faults/kinds/ignored-sync.ts';
import { isolate } from '../../harness/faults/kinds/isolate.ts';
import { cutLink, linkPartition } from '../../harness/faults/kinds/link-partition.ts';
import { majorityRing } from '../../harness/faults/kinds/majority-ring.ts';
import { oneWayPartition } from '../../harness/faults/kinds/one-way-partition.ts';
import { pause } from '../../harness/faults/kinds/pause.ts';
import { powerLoss } from '../../harness/faults/kinds/power-loss.ts';
import { readError } from '../../harness/faults/kinds/read-error.ts';
import { restart } from '../../harness/faults/kinds/restart.ts';
import { rollingRestart } from '../../harness/faults/kinds/rolling-restart.ts';
import { slowConnection } from '../../harness/faults/kinds/slow-connection.ts';
import { slowDisk } from '../../harness/faults/kinds/slow-disk.ts';
import { slowNetwork } from '../../harness/faults/kinds/slow-network.ts';
import { slowStart } from '../../harness/faults/kinds/slow-start.ts';
import { split } from '../../harness/faults/kinds/split.ts';
import { stalledDisk } from '../../harness/faults/kinds/stalled-disk.ts';
import { swizzle } from '../../harness/faults/kinds/swizzle.ts';
import { wipe } from '../../harness/faults/kinds/wipe.ts';
import { issueInWords } from '../../harness/scenario/issue.ts';
import { storedName } from './aliases.ts';
import { bitRot } from './kinds/bit-rot.ts';
import { failedDirectory } from './kinds/failed-directory.ts';
import { lateRequest } from './kinds/late-request.ts';
import { lostAnswer, lostResponse } from './kinds/lost-response.ts';
import { misdirectedWrite } from './kinds/misdirected-write.ts';
import { reconfigure } from './kinds/reconfigure.ts';
import { replacedDisk } from './kinds/replaced-disk.ts';
import { stragglers } from './kinds/stragglers.ts';
import { unreadableSector } from './kinds/unreadable-sector.ts';

const kinds = [
  crash,
  powerLoss,
  pause,
  restart,
  wipe,
  isolate,
  linkPartition,
  oneWayPartition,
  split,
  bridge,
  majorityRing,
  clog,
  swizzle,
  slowNetwork,
  fullDisk,
  slowDisk,
  stalledDisk,
  failedSync,
  readError,
  clockJump,
  clockDrift,
  lostResponse,
  lateRequest,
  stragglers,
  slowConnection,
  flappingLink,
  rollingRestart,
  reconfigure,
  replacedDisk,
  slowStart,
  bitRot,
  misdirectedWrite,
  unreadableSector,
  failedDirectory,
  ignoredSync,
] as const;

const stockSchema = z.discriminatedUnion('kind', [
  crash.schema,
  powerLoss.schema,
  pause.schema,
  restart.schema,
  wipe.schema,
  isolate.schema,
  linkPartition.schema,
  cutLink.schema,
  oneWayPartition.schema,
  split.schema,
  bridge.schema,
  majorityRing.schema,
  clog.schema,
  swizzle.schema,
  slowNetwork.schema,
  fullDisk.schema,
  slowDisk.schema,
  stalledDisk.schema,
  failedSync.schema,
  readError.schema,
  clockJump.schema,
  clockDrift.schema,
  lostResponse.schema,
  lostAnswer.schema,
  lateRequest.schema,
  stragglers.schema,
  slowConnection.schema,
  flappingLink.schema,
  rollingRestart.schema,
  reconfigure.schema,
  replacedDisk.schema,
  slowStart.schema,
  bitRot.schema,
  misdirectedWrite.schema,
  unreadableSector.schema,
  failedDirectory.schema,
  ignoredSync.schema,
]);

/** A fault in a plan. The fault reference lists the kinds and their parameters. */
export type Fault = z.output<typeof stockSchema>;
export type FaultInput = z.input<typeof stockSchema>;
export type FaultKindName = Fault['kind'];

export const faultKinds: readonly AnyFaultKind[] = kinds;

/** One name for each kind, spelled as the plans of built-in scenarios store it. */
export const faultKindNames = kinds.map(({ name }) => storedName(name)) as readonly FaultKindName[];

/** Those that a seed may draw. */
export const drawnKindNames: readonly FaultKindName[] = faultKindNames.filter(
  (_, at) => kinds[at]!.notDrawn === undefined,
);

const byName = new Map<string, AnyFaultKind>(
  [...kinds, cutLink, lostAnswer].map((kind) => [kind.name, kind]),
);

/** Current and former names. */
export const acceptedKindNames: readonly string[] = [...byName.keys()];

/** `own`: the kinds that a scenario brings. */
export function kindOf(
  { kind }: { readonly kind: string },
  own: readonly AnyFaultKind[] = [],
): AnyFaultKind {
  return byName.get(kind) ?? own.find(({ name }) => name === kind)!;
}

/** Of a kind that is not among ours: what every fault has, and whatever else its kind may want. */
const ownSchema = z.looseObject({ kind: z.string().min(1).max(100), ...commonFields });

const isOwn = (given: unknown): boolean => {
  const { kind } = (given ?? {}) as { kind?: unknown };
  return typeof kind === 'string' && !byName.has(kind);
};

/**
 * A fault of a plan. Which kinds a scenario brings only the scenario knows: `ownFaultProblem` asks
 * it.
 */
export const faultSchema = z.unknown().transform((given, context): Fault => {
  const parsed = (isOwn(given) ? ownSchema : stockSchema).safeParse(given);
  if (parsed.success) return parsed.data as unknown as Fault;
  for (const issue of parsed.error.issues) context.issues.push({ ...issue, input: given } as never);
  return z.NEVER;
}) as unknown as z.ZodType<Fault, FaultInput>;

/** What is wrong with a fault whose kind is not ours. */
export function ownFaultProblems(fault: Fault, own: readonly AnyFaultKind[]): string[] {
  if (!isOwn(fault)) return [];
  const kind = own.find(({ name }) => name === fault.kind);
  if (kind !== undefined) {
    const issues = kind.schema.safeParse(fault).error?.issues ?? [];
    return issues.map(issueInWords);
  }
  const known = [...kinds, ...own].map(({ name }) => name).join(', ');
  return [`kind: "${fault.kind}" is not a fault kind. Use one of ${known}`];
}

/** With the defaults of its kind. */
export function completeFault(fault: Fault, own: readonly AnyFaultKind[]): Fault {
  return isOwn(fault) ? (kindOf(fault, own).schema.parse(fault) as Fault) : fault;
}
