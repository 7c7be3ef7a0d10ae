/** One connection of a service to a real Redis. It pairs each command with its reply. */

import type { EventOrigin } from '../../../services/effects/effects.ts';
import { Frames, type ServerClient, type WireSession } from '../../../services/servers/reader.ts';
import { reads } from '../calls.ts';
import { housekeeping, lengthOf } from '../protocol.ts';
import { decode, type Value } from './resp.ts';

export interface Sent {
  readonly origin: EventOrigin;
  readonly database: string;
  readonly words: readonly string[];
}

export interface CommandWatcher {
  originOf(peer: string): EventOrigin;
  onSent(command: Sent): void;
  onReply(command: Sent, reply: Value): void;
}

export function redisSession(client: ServerClient, watcher: CommandWatcher): WireSession {
  const [requests, responses] = [new Frames(), new Frames()];
  const awaited: Sent[] = [];
  /** The commands of a MULTI. */
  const queued: Sent[] = [];
  let [database, isSubscriber] = ['0', false];
  function complete(sent: Sent, reply: Value): void {
    const { origin, words } = sent;
    const name = String(words[0]).toUpperCase();
    if (reply !== 'QUEUED') watcher.onReply(sent, reply);
    if (reply === 'QUEUED') queued.push(sent);
    else if (name === 'EXEC' || name === 'DISCARD')
      for (const [at, one] of queued.splice(0).entries())
        complete(one, Array.isArray(reply) ? (reply[at] ?? null) : new Error('discarded'));
    else if (!reads.test(name) && !housekeeping.test(name)) {
      client.committed({ origin, text: words.join(' ') });
    }
  }
  return {
    get isBusy() {
      return awaited.length > 0 && !/^(B[LRZ]|XREAD|WAIT)/i.test(awaited[0]!.words[0]!);
    },
    request(bytes) {
      for (const frame of requests.add(bytes, lengthOf)) {
        const words = [decode(frame)].flat().map(String);
        isSubscriber ||= /SUBSCRIBE$|^MONITOR$/i.test(words[0]!);
        if (isSubscriber) continue;
        if (/^select$/i.test(words[0]!)) database = String(Number(words[1]) >>> 0);
        awaited.push({ origin: watcher.originOf(client.peer), database, words });
        watcher.onSent(awaited.at(-1)!);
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
