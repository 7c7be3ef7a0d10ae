/** A command to Redis in the table of effects. */

import type { Micros } from '../../base/ids.ts';
import type { CallLog } from '../../services/effects/decoding/decoder.ts';
import type { Access, Call } from '../../services/effects/table/call.ts';
import type { EventOrigin } from '../../services/observed/effects.ts';
import { Redactor } from '../../services/redact.ts';
import { brief } from '../../services/story/brief.ts';
import type { StoryStep } from '../../services/story/steps.ts';
import type { Story } from '../../services/story/story.ts';
import { reads } from './commands.ts';
import type { Value } from './resp.ts';

const inserts = /^([LR]PUSH|[SXZ]ADD|HSET)$/;
const namesFields = /^(H(GET|SET|SETNX|EXISTS|INCRBY)|SISMEMBER|SADD)$/;

const utf8 = (bytes: string): string =>
  /[\x80-\xff]/.test(bytes) ? Buffer.from(bytes, 'latin1').toString() : bytes;

function wordsOf(value: Value): string[] {
  if (Array.isArray(value)) return value.length === 0 ? ['(empty)'] : value.flatMap(wordsOf);
  return [value === null ? '(nil)' : utf8(value instanceof Error ? value.message : value)];
}

/** A value follows the name of its key or field, which tells whether it is a credential. */
const shown = (words: readonly string[], name = ''): string =>
  brief(words.map((word, at) => new Redactor('').data(word, words[at - 1] ?? name)).join(' '));

export class RedisCall implements Call {
  readonly origin: EventOrigin;
  readonly operation: string;
  readonly request: string;
  readonly isWrite: boolean;
  reply: string | null = null;
  doneUs: Micros = Infinity;
  readonly #server: string;
  readonly #name: string;
  readonly #values: readonly string[];
  #replyWords: readonly string[] | null = null;
  #isRejected = false;

  /** `name` is the first of `words` in upper case. */
  constructor(log: CallLog, name: string, words: readonly string[]) {
    const all = words.map(utf8);
    this.origin = log.sender().origin;
    [this.#server, this.#name, this.#values] = [log.server, name, all.slice(1)];
    this.operation = `${name} ${all[1]?.replace(/(?<![^:])[^:\d]*\d[^:]*/g, '') ?? ''}`;
    this.request = all.join(' ');
    this.isWrite = !reads.test(name);
  }

  onReply(log: CallLog, value: Value): void {
    this.#isRejected = value instanceof Error;
    this.#replyWords = wordsOf(value);
    this.reply = this.#replyWords.join(' ');
    this.doneUs = log.now();
  }

  get isFailed(): boolean {
    return this.reply === null || this.#isRejected;
  }

  get addsTo(): string | undefined {
    return inserts.test(this.#name) && !this.isFailed ? this.#values[0] : undefined;
  }

  get access(): Access | undefined {
    if (/^(EXEC|EVAL|P?EXPIRE)/.test(this.#name)) return undefined;
    const [{ atUs }, [place = '', ...fields]] = [this.origin, this.#values];
    const values = namesFields.test(this.#name) ? fields : [];
    return { place, values, snapshotUs: atUs, visibleUs: this.#isRejected ? Infinity : atUs };
  }

  tell(story: Story): StoryStep {
    const text = shown([this.#name, ...this.#values]);
    const reply = this.#replyWords && shown(this.#replyWords, this.#values.at(-1));
    // A blocking read is sent before its record exists.
    const hasBlocked = reply !== null && /^(B[LRZ]|XREAD)/.test(this.#name);
    const origin = hasBlocked ? { ...this.origin, atUs: this.doneUs } : this.origin;
    return story.add(origin, { did: 'call', server: this.#server, text, reply });
  }
}
