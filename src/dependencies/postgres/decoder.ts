/** Pairs the messages of one connection with their responses, and knows the statement of each. */

import type { DecodedFrame, DecodedRequest } from '../../services/effects/decoding/decoder.ts';
import { Unreadable } from '../../services/effects/decoding/unreadable.ts';
import { type Message, parametersOf, stringsOf, typeOf, typesOf } from './wire.ts';

interface Prepared {
  readonly text: string;
  /** The OIDs of its parameters, once the server has accepted it. */
  types: readonly number[];
}

interface Bound {
  readonly prepared: Prepared;
  readonly bind?: Message;
}

/** A Parse, Bind, Execute, Sync, Query or FunctionCall message. */
export interface Sent {
  readonly type: string;
  readonly message: Message;
  /** Undefined for a Sync, and for the Execute of a cursor from DECLARE. */
  readonly statement: Bound | undefined;
  /** Restores the name that it defines, if the server rejects or skips it. */
  readonly undo?: () => void;
}

export interface MessageFrame extends DecodedRequest {
  readonly sent?: Sent | undefined;
  /** Set for the packets that have no type byte. */
  readonly startUp?: 'encryption' | Readonly<Record<string, string>>;
}

export interface ResponseFrame extends DecodedFrame {
  /** The message that it responds to. A Query is awaited until its ReadyForQuery. */
  readonly to?: Sent | undefined;
}

export const textOf = ({ statement }: Sent): string | undefined => statement?.prepared.text;

export const valuesOf = ({ statement }: Sent): (string | null)[] =>
  statement?.bind ? parametersOf(statement.bind, statement.prepared.types) : [];

const [mostStartUpBytes, mostBytes] = [10_000, 1 << 30];
const unknown: Prepared = { text: '', types: [] };

const malformed = (): Unreadable => new Unreadable("bytes that are not PostgreSQL's protocol");

/** The length of the message at `at`; null while it is incomplete. Throws Unreadable. */
export function lengthAt(bytes: Buffer, at: number): number | null {
  if (at < bytes.length && !/[a-z\d]/i.test(String.fromCharCode(bytes[at]!))) throw malformed();
  if (bytes.length < at + 5) return null;
  const length = bytes.readInt32BE(at + 1);
  if (length < 4 || length > mostBytes) throw malformed();
  return bytes.length < at + 1 + length ? null : 1 + length;
}

export class PostgresDecoder {
  /** The messages that have no final response yet, the oldest first. */
  readonly awaited: Sent[] = [];
  /** Until the start-up packet, the client's packets have no type byte. */
  isStartingUp = true;
  /** The response to a request for encryption is one byte. */
  #awaitsEncryption = false;
  readonly #prepared = new Map<string, Prepared>();
  readonly #portals = new Map<string, Bound>();
  #lastPrepared: Prepared | undefined;
  #wasReady = false;

  request(bytes: Buffer): MessageFrame | null {
    if (this.isStartingUp) return this.#startUp(bytes);
    const length = lengthAt(bytes, 0);
    return length === null
      ? null
      : { length, id: null, sent: this.send(bytes.subarray(0, length)) };
  }

  response(bytes: Buffer): ResponseFrame | null {
    if (this.#awaitsEncryption) {
      this.#awaitsEncryption = false;
      return { length: 1, id: null };
    }
    const length = lengthAt(bytes, 0);
    if (length === null) return null;
    return { length, id: null, to: this.receive(bytes.subarray(0, length)) };
  }

  /** For one whole message of the client. Returns undefined if it gets no response of its own. */
  send(message: Message): Sent | undefined {
    const type = typeOf(message);
    if (!'PBESQF'.includes(type)) return undefined;
    const [first = '', second = ''] = stringsOf(message, 2);
    const prepared: Prepared =
      type === 'B'
        ? (this.#prepared.get(second) ?? unknown)
        : { text: type === 'P' ? second : first, types: [] };
    const own: Bound = { prepared, ...(type === 'B' && { bind: message }) };
    const sent: Sent = {
      type,
      message,
      statement: type === 'E' ? this.#portals.get(first) : 'PBQ'.includes(type) ? own : undefined,
      ...(type === 'P' && { undo: define(this.#prepared, first, prepared) }),
      ...(type === 'B' && { undo: define(this.#portals, first, own) }),
    };
    this.awaited.push(sent);
    return sent;
  }

  /** The server gets `messages` in place of `replaced`, which are the last that were sent. */
  replace(replaced: readonly Sent[], messages: readonly Message[]): Sent[] {
    const at = this.awaited.lastIndexOf(replaced[0]!);
    if (at >= 0) this.awaited.splice(at);
    const sent = messages.flatMap((one) => this.send(one) ?? []);
    // The client knows only its own statements.
    for (const one of sent.toReversed()) one.undo?.();
    return sent;
  }

  /** For one whole message of the server. Returns the message that it responds to, if any. */
  receive(message: Message): Sent | undefined {
    const [type, [first, next]] = [typeOf(message), this.awaited];
    if (type === 'Z') {
      // The first one ends the start-up.
      const sent = this.#wasReady ? this.#take('SQF') : undefined;
      this.#wasReady = true;
      return sent;
    }
    // The server ignores a Sync during COPY FROM STDIN.
    if (type === 'G' && first?.type === 'E' && next?.type === 'S') this.awaited.splice(1, 1);
    if (type === 't' && this.#lastPrepared) this.#lastPrepared.types = typesOf(message);
    if (type === 'E') return first;
    if (type === '2') return this.#take('B');
    if (type === '1') {
      const sent = this.#take('P');
      if (sent?.statement === undefined) return sent;
      this.#lastPrepared = sent.statement.prepared;
      this.#lastPrepared.types = typesOf(sent.message);
      return sent;
    }
    if (!'CIs'.includes(type)) return undefined;
    const sent = this.#take('EQ');
    if (sent?.type === 'Q') this.awaited.unshift(sent);
    return sent;
  }

  /** Also drops the messages before it, which the server has rejected or skipped. */
  #take(types: string): Sent | undefined {
    const at = this.awaited.findIndex(({ type }) => types.includes(type));
    const [sent, ...skipped] = this.awaited.splice(0, at + 1).reverse();
    for (const one of skipped) one.undo?.();
    return sent;
  }

  #startUp(bytes: Buffer): MessageFrame | null {
    if (bytes.length < 4) return null;
    const length = bytes.readInt32BE(0);
    if (length < 8 || length > mostStartUpBytes) throw malformed();
    if (bytes.length < length) return null;
    this.isStartingUp = length === 8;
    this.#awaitsEncryption ||= length === 8;
    const words = stringsOf(bytes.subarray(0, length), Infinity, 8);
    const pairs = words.flatMap((name, at) => (at % 2 === 0 ? [[name, words[at + 1] ?? '']] : []));
    return { length, id: null, startUp: length === 8 ? 'encryption' : Object.fromEntries(pairs) };
  }
}

/** Returns the function that restores the name, unless a later message has defined it. */
function define<T>(names: Map<string, T>, name: string, value: T): () => void {
  const before = names.get(name);
  names.set(name, value);
  return () => {
    if (names.get(name) !== value) return;
    if (before === undefined) names.delete(name);
    else names.set(name, before);
  };
}
