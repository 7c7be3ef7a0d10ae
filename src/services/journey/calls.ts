/** Searches the recorded calls to databases, caches and HTTP servers, to explain failures. */

import type { Micros } from '../../base/ids.ts';
import type { ServiceContext } from '../context/context.ts';
import { oncePer } from '../context/end.ts';
import type { Call } from '../effects/table/call.ts';
import type { EffectRow, ServiceCall } from '../effects/table/row.ts';
import { hasAllCalls, tableOf } from '../effects/table/table.ts';
import { byMention, hasWord } from '../effects/table/words.ts';
import type { ServiceProcess } from '../observed/processes.ts';

const leastRepeats = 8;

/**
 * Returns the calls among `rows`, or none if some calls of the trial were not recorded. With an
 * incomplete list, the absence of a call would prove nothing.
 */
const callsAmong = (context: ServiceContext, rows: readonly EffectRow[]): ServiceCall[] =>
  hasAllCalls(context) ? rows.flatMap(({ call }) => call ?? []) : [];

/** All recorded calls. The result is cached, so call this only after the trial has ended. */
export const callsIn = oncePer((context: ServiceContext) => {
  const all = callsAmong(context, tableOf(context));
  return { all, mentioning: byMention(all, ({ request, reply }) => `${request}\n${reply ?? ''}`) };
});

/** Whether `call` names the table or queue to which `insert` added. */
export const isReadOf = (insert: ServiceCall, call: ServiceCall): boolean =>
  call.server === insert.server &&
  call.operation !== insert.operation &&
  hasWord(call.request, insert.addsTo!);

/**
 * The calls that may explain why a process is stuck since `sinceUs`. `repeated`: the first and last
 * of a series of identical calls. `failed`: a call that failed since then, or a failed final call.
 */
export function callsOfStuck(
  context: ServiceContext,
  stuck: ServiceProcess,
  sinceUs: Micros,
): { repeated: Call[]; failed: Call | undefined } {
  const own = callsAmong(context, tableOf(context)).filter(
    ({ origin }) => context.processes.of(origin) === stuck,
  );
  const recent = own.filter(({ origin, reply }) => origin.atUs >= sinceUs && reply !== null);
  const last = recent.at(-1);
  const same = recent.filter((one) => one.request === last!.request && one.reply === last!.reply);
  // A series of identical calls suggests a stuck loop only if the same operation once got another
  // reply. Otherwise it is a routine lookup or poll, whose reply never changes.
  const isRepeated =
    same.length > leastRepeats &&
    own.some(
      (one) => one.operation === last!.operation && !one.isFailed && one.reply !== last!.reply,
    );
  // A process may also be stuck repeating one request whose replies change, as when it polls a
  // counter. That counts only if it made no other call and produced nothing meanwhile.
  const run = recent.slice(recent.findLastIndex((one) => one.request !== last!.request) + 1);
  const sentUs =
    context.effects.of('produce').findLast((one) => context.processes.of(one) === stuck)?.atUs ?? 0;
  if (
    !isRepeated &&
    run.length > leastRepeats &&
    sentUs < run[0]!.origin.atUs &&
    run[0] !== recent[0]
  )
    return { repeated: [run[0]!, last!], failed: undefined };
  const failed = own.findLast(
    (one) => one.isFailed && (one === own.at(-1) || one.origin.atUs >= sinceUs),
  );
  return { repeated: isRepeated ? [same[0]!, last!] : [], failed };
}
