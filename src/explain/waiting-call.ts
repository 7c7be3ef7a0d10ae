/**
 * Chooses the stack to show beside a request. A library's thread often sends it, so nothing observed
 * ties it to a stack. Names only select here: a story says no more than where the code was.
 */

import { anyOf } from '../base/patterns.ts';
import type { SourceSite } from '../node-runtime/probe/probe.ts';
import type { UserStack } from '../services/commands/stacks.ts';

export type CallKind = 'commit' | 'produce' | 'sql' | 'call';

export const writeKinds: readonly CallKind[] = ['produce', 'sql', 'call'];

/** `method` is what the line calls. `library` is any function below that. */
const signs: Record<CallKind, { method: RegExp; library?: RegExp }> = {
  commit: { method: /commit|^ack|flushacks|send_?offsets/ },
  produce: {
    method: /^(produce|send|flush|publish|writemessages)/,
    library: /producer|completablefuture/,
  },
  sql: { method: /^(exec|query|commit)/, library: /sql|jdbc|pgx|psycopg|asyncpg/ },
  call: {
    method: /^(fetch|post|put|patch|recv)$|^(insert|update|replace)(one|many)$/,
    library: /http|urllib|redis|jedis|lettuce|mongo/,
  },
};

/** These wait for input, or for the end of the program. */
const idle = anyOf(
  /^(listen|serve|accept|consume|subscribe|poll|sleep|start)/,
  /^(run|run_app|run_forever|run_until_complete|main|readmessage|fetchmessage)$/,
);

/** A function in C has no frame, and neither has one that Node awaits. */
const methodsOf = ({ site, callees: [first] }: UserStack): string[] =>
  (first
    ? first.split('.').slice(-1)
    : (site.text.match(/(?<=\.)\w+(?=\()|\bfetch(?=\()/g) ?? [])
  ).map((name) => name.toLowerCase());

function isIn(stack: UserStack, kind: CallKind): boolean {
  const methods = methodsOf(stack);
  const callees = stack.callees.join(' ').toLowerCase();
  // Some clients commit within the call that reads or closes.
  if (kind === 'commit' && /commit_?(messages|offsets)/.test(callees)) return true;
  if (methods.some((name) => idle.test(name))) return false;
  const known = writeKinds.filter((one) => signs[one].library!.test(callees)).at(-1);
  const isNamed = methods.some((name) => signs[kind].method.test(name));
  // A transactional producer commits offsets too.
  return known === kind || (isNamed && (!known || (known === 'produce' && kind === 'commit')));
}

/** Undefined unless exactly one line is in such a call. */
export function lineIn(
  stacks: readonly UserStack[],
  kinds: readonly CallKind[],
): SourceSite | undefined {
  const sites = stacks.flatMap((one) => (kinds.some((kind) => isIn(one, kind)) ? one.site : []));
  const agree = (all: readonly (SourceSite | undefined)[]): boolean =>
    new Set(all.map((one) => `${one?.file}:${one?.line}`)).size === 1;
  if (!agree(sites)) return undefined;
  const { caller: _, ...alone } = sites[0]!;
  return agree(sites.map(({ caller }) => caller)) ? sites[0] : alone;
}

const mostThreads = 4;

/** The different lines at which the threads and tasks of a process are. */
export function linesIn(stacks: readonly UserStack[]): SourceSite[] {
  const sites = new Map(stacks.map(({ site }) => [`${site.file}:${site.line}`, site]));
  return [...sites.values()].slice(0, mostThreads);
}
