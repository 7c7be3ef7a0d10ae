/** The public `calls` of a dependency, in terms of its decoder and of the table of effects. */

import type { Dependency } from '../../dependency.ts';
import type { Exchange } from '../effects.ts';
import type { Call } from '../table/call.ts';
import type { CallLog, Decoder } from './decoder.ts';
import { Reading } from './reading.ts';

type Calls = NonNullable<Dependency['calls']>;

/**
 * Maps the `calls` of each built-in dependency to its `protocol`. If the user has replaced neither
 * of them, the decoder fills the table of effects, and `calls` is not needed for that.
 */
const builtIn = new WeakMap<Calls, Dependency['protocol']>();

/** Whether the table must ask the dependency for its calls, and so must keep their bytes. */
export const hasOwnCalls = ({ calls, protocol }: Partial<Dependency> = {}): boolean =>
  calls ? !builtIn.has(calls) || builtIn.get(calls) !== protocol : protocol !== undefined;

/** Makes the `protocol` and `calls` of a built-in dependency from its decoder. */
export function decodedBy(
  protocol: () => Decoder,
  read: Calls = (server, connections) =>
    connections.flatMap((exchanges) => callsIn(protocol(), server, exchanges)),
): Required<Pick<Dependency, 'protocol' | 'calls'>> {
  const calls: Calls = (...values) => read(...values).map(plainCall);
  builtIn.set(calls, protocol);
  return { protocol, calls };
}

/** The calls of one recorded connection. */
export function callsIn(decoder: Decoder, server: string, exchanges: readonly Exchange[]): Call[] {
  const calls: Call[] = [];
  const reading = new Reading(decoder, () => {});
  for (const { origin, peer, sent, received, doneUs, responseSite } of exchanges) {
    const log: CallLog = {
      server,
      hasRoom: () => true,
      sender: () => ({ origin, peer }),
      now: () => doneUs,
      responseSite: () => responseSite,
      add: (call) => void calls.push(call),
    };
    for (const { frame } of reading.requests(Buffer.from(sent, 'latin1'))) frame?.record?.(log);
    for (const { frame } of reading.responses(Buffer.from(received, 'latin1')))
      frame?.record?.(log);
  }
  return calls;
}

/** A copy that can be spread or destructured, unlike a call that is still being completed. */
export const plainCall = (call: Call): Call => ({
  origin: call.origin,
  peer: call.peer,
  operation: call.operation,
  request: call.request,
  reply: call.reply,
  doneUs: call.doneUs,
  isFailed: call.isFailed,
  isWrite: call.isWrite,
  ...(call.isUncommitted !== undefined && { isUncommitted: call.isUncommitted }),
  ...(call.rolledBackUs !== undefined && { rolledBackUs: call.rolledBackUs }),
  change: call.change,
  addsTo: call.addsTo,
  access: call.access,
  tell: call.tell.bind(call),
  ...(call.tellOvertaking && { tellOvertaking: call.tellOvertaking.bind(call) }),
  ...(call.tellResponse && { tellResponse: call.tellResponse.bind(call) }),
});
