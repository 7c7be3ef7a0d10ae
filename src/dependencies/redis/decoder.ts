/** Pairs the commands of one connection with their replies, in RESP 2 and 3. */

import type { DecodedFrame, DecodedRequest } from '../../services/effects/decoding/decoder.ts';
import { Unreadable } from '../../services/effects/decoding/unreadable.ts';
import { RedisCall } from './call.ts';
import { housekeeping, subscribes } from './commands.ts';
import { decode, malformed, type Value, ValueScanner, wordsIn } from './resp.ts';
import { Subscriptions } from './subscriptions.ts';

export interface Command {
  readonly id: number;
  /** In upper case. */
  readonly name: string;
  readonly words: readonly string[];
  /** The database that it runs in. Until its reply, each earlier SELECT is taken to succeed. */
  database: string;
  /** Set at the process that sends it. */
  call?: RedisCall;
}

export interface CommandFrame extends DecodedRequest {
  /** Undefined for an empty line or array, which Redis ignores. */
  readonly command?: Command;
}

export interface ReplyFrame extends DecodedFrame {
  /** The commands that ran, each with its result. The reply of EXEC has those of its MULTI. */
  readonly results: readonly (readonly [Command, Value])[];
}

const passingErrors = [
  'LOADING Redis is loading the dataset in memory',
  'BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.',
];
const outOfMemory = "OOM command not allowed when used memory > 'maxmemory'.";
const mostInlineBytes = 64 << 10;

const databaseIn = ({ words }: Command): string => String(Number(words[1]) >>> 0);

export class RedisDecoder {
  readonly #requests = new ValueScanner();
  readonly #replies = new ValueScanner();
  readonly #awaited = new Map<number, Command>();
  #subscriptions = new Subscriptions();
  /** The commands of a MULTI; null outside one. */
  #queued: Command[] | null = null;
  #sent = 0;
  #replied = 0;
  /** The confirmations that the oldest command has had. It gets one for each channel. */
  #confirmed = 0;
  #requestedDatabase = '0';
  #database = '0';

  /** The oldest command without a reply. */
  get awaited(): Command | undefined {
    return this.#awaited.get(this.#replied);
  }

  request(bytes: Buffer): CommandFrame | null {
    const { length, words } = (bytes[0] === 0x2a ? this.#arrayIn(bytes) : inlineIn(bytes)) ?? {};
    if (length === undefined || words === undefined) return null;
    if (words[0] === undefined) return { length, id: null };
    const name = words[0].slice(0, 50).toUpperCase();
    if (name === 'CLIENT' && /^reply (off|skip)$/i.test(`${words[1]} ${words[2]}`))
      throw new Unreadable('commands whose replies are turned off');
    if (name === 'SYNC' || name === 'PSYNC') throw new Unreadable('a stream of replication');
    const command: Command = { id: this.#sent++, name, words, database: this.#requestedDatabase };
    this.#awaited.set(command.id, command);
    if (name === 'SELECT') this.#requestedDatabase = databaseIn(command);
    if (housekeeping.test(name)) return { length, id: command.id, command };
    return {
      length,
      id: command.id,
      command,
      ...(!subscribes.test(name) && faultPointOf(name, bytes.subarray(0, length))),
      record(log) {
        command.call = new RedisCall(log, name, words);
        log.add(command.call);
      },
      recordError: (log, response) => command.call?.onReply(log, decode(response)),
    };
  }

  response(bytes: Buffer): ReplyFrame | null {
    const length = this.#replies.lengthOf(bytes);
    if (length === null) return null;
    const [type, value, command] = [String.fromCharCode(bytes[0]!), decode(bytes), this.awaited];
    const isPushed = this.#subscriptions.isPushed(type, value, command?.name);
    // Redis sends an error unasked before it closes a connection.
    if (command === undefined && !isPushed && !(value instanceof Error))
      throw new Unreadable('a reply to no command');
    if ((isPushed && !this.#isLastConfirmation(value)) || command === undefined)
      return { length, id: null, results: [] };
    this.#awaited.delete(this.#replied++);
    this.#confirmed = 0;
    const results = this.#resultsOf(command, value, type);
    return { length, id: command.id, results, record: (log) => command.call?.onReply(log, value) };
  }

  #arrayIn(bytes: Buffer): { length: number; words: string[] } | null {
    const length = this.#requests.lengthOf(bytes);
    if (length === null) return null;
    const words = (decode(bytes) ?? []) as Value[];
    if (!words.every((word) => typeof word === 'string')) throw malformed();
    return { length, words };
  }

  #isLastConfirmation(pushed: Value): boolean {
    const [confirmed, { name, words = [] } = {}] = [
      this.#subscriptions.confirm(pushed),
      this.awaited,
    ];
    if (confirmed === undefined || confirmed.command !== name) return false;
    // Without arguments, a command ends all subscriptions of its kind.
    return words.length === 1 ? confirmed.left === 0 : ++this.#confirmed === words.length - 1;
  }

  #resultsOf(command: Command, value: Value, type: string): ReplyFrame['results'] {
    const { name } = command;
    if (this.#queued !== null && type === '+' && value === 'QUEUED') {
      // EXEC would return more values than its array announces.
      if (subscribes.test(name)) throw new Unreadable(`${name} in a transaction`);
      this.#queued.push(command);
      return [];
    }
    const endsMulti = /^(EXEC|DISCARD|RESET)$/.test(name);
    const queued = (endsMulti ? (this.#queued ?? []) : []).map((one, at): [Command, Value] => [
      one,
      Array.isArray(value) ? (value[at] ?? null) : new Error('discarded'),
    ]);
    if (endsMulti) this.#queued = null;
    const results = [[command, value] as const, ...queued];
    for (const [one, result] of results) this.#apply(one, result);
    if (name === 'HELLO' && type !== '-') this.#subscriptions.version = type === '%' ? 3 : 2;
    return results;
  }

  #apply(command: Command, result: Value): void {
    command.database = this.#database;
    if (result instanceof Error) return;
    if (command.name === 'SELECT') this.#database = databaseIn(command);
    if (command.name === 'MULTI') this.#queued = [];
    if (command.name === 'MONITOR') this.#subscriptions.isMonitor = true;
    if (command.name === 'RESET')
      [this.#subscriptions, this.#database] = [new Subscriptions(), '0'];
  }
}

function inlineIn(bytes: Buffer): { length: number; words: string[] } | null {
  const end = bytes.indexOf('\n');
  const line = bytes.toString('latin1', 0, end < 0 ? bytes.length : end);
  if (line.length > mostInlineBytes || !/^\s*($|[a-z"'])/i.test(line)) throw malformed();
  return end < 0 ? null : { length: end + 1, words: wordsIn(line) };
}

function faultPointOf(name: string, bytes: Buffer): Partial<DecodedRequest> {
  // An unknown command also fails the MULTI that it is part of.
  const harmless = name === 'EXEC' ? 'DISCARD' : 'UNKNOWN';
  return {
    effect: { effect: 'redis', operation: name },
    retryKey: () => bytes.toString('latin1'),
    fail(isRetriable, variant = 0) {
      const error = isRetriable ? passingErrors[variant % passingErrors.length] : outOfMemory;
      return {
        request: Buffer.from(`*1\r\n$7\r\n${harmless}\r\n`),
        response: Buffer.from(`-${error}\r\n`),
      };
    },
  };
}
