/** One connection of a service to a real Redis. It pairs each command with its reply. */

import type { EventOrigin } from '../../../services/effects/effects.ts';
import { Frames, type ServerClient, type WireSession } from '../../../services/servers/reader.ts';
import { reads } from '../calls.ts';
import { housekeeping, lengthOf } from '../protocol.ts';
import { decode, type Value } from './resp.ts';

export interface Executed {
  readonly origin: EventOrigin;
  readonly database: string;
  readonly words: readonly string[];
  readonly reply: Value;
}

export function redisSession(
  client: ServerClient,
  originOf: (peer: string) => EventOrigin,
  onExecuted: (command: Executed) => void,
): WireSession {
  const [requests, responses] = [new Frames(), new Frames()];
  const awaited: Pick<Executed, 'origin' | 'words'>[] = [];
  /** The commands of a MULTI. */
  let queued: typeof awaited = [];
  let [database, isSubscriber] = ['0', false];
  function complete({ origin, words }: (typeof awaited)[number], reply: Value): void {
    const name = String(words[0]).toUpperCase();
    if (name === 'MULTI') queued = [];
    if (name === 'SELECT' && reply === 'OK') database = words[1]!;
    if (reply === 'QUEUED') queued.push({ origin, words });
    else if (name === 'EXEC' && Array.isArray(reply))
      for (const [at, one] of queued.splice(0).entries()) complete(one, reply[at] ?? null);
    else if (!reads.test(name) && !housekeeping.test(name)) {
      onExecuted({ origin, database, words, reply });
      client.committed({ origin, text: words.join(' ') });
    }
  }
  return {
    get isBusy() {
      return awaited.length > 0 && !/^(B[LRZ]|XREAD|WAIT)/i.test(awaited[0]!.words[0]!);
    },
    request(bytes) {
      for (const frame of requests.add(bytes, lengthOf)) {
        const words = [decode(frame)].flat() as string[];
        isSubscriber ||= /SUBSCRIBE$|^MONITOR$/i.test(words[0]!);
        if (!isSubscriber) awaited.push({ origin: originOf(client.peer), words });
      }
      return [bytes];
    },
    response(bytes) {
      for (const frame of responses.add(bytes, lengthOf))
        if (frame[0] !== 0x3e && awaited.length > 0) complete(awaited.shift()!, decode(frame));
      return [bytes];
    },
  };
}
