/** An HTTP request in the table of effects. A story shows no headers. */

import type { Micros } from '../../../base/ids.ts';
import { headersOf } from '../../../node-runtime/modules/http/parse.ts';
import type { SourceSite } from '../../../node-runtime/probe/probe.ts';
import type { EventOrigin } from '../../observed/effects.ts';
import { brief } from '../../story/brief.ts';
import type { StoryStep } from '../../story/steps.ts';
import type { Story } from '../../story/story.ts';
import type { CallLog } from '../decoding/decoder.ts';
import type { Call } from '../table/call.ts';
import type { Message, Part } from './message.ts';

/** Text that arrives in parts, which can end within a character. */
class Text {
  #bytes = '';
  #decoded: string | null = '';

  add(parts: readonly Uint8Array[]): void {
    for (const { buffer, byteOffset, length } of parts)
      this.#bytes += Buffer.from(buffer, byteOffset, length).toString('latin1');
    this.#decoded = null;
  }

  get value(): string {
    this.#decoded ??= /[\x80-\xff]/.test(this.#bytes)
      ? Buffer.from(this.#bytes, 'latin1').toString()
      : this.#bytes;
    return this.#decoded;
  }
}

/** The parts of its body, unless they are compressed or have several parts of their own. */
function readableIn({ headers }: Message, { body }: Part): readonly Uint8Array[] {
  if (body.length === 0) return body;
  const { 'content-encoding': encoding, 'content-type': type } = headersOf(headers);
  return encoding !== undefined || /^multipart/i.test(String(type)) ? [] : body;
}

export class HttpCall implements Call {
  readonly origin: EventOrigin;
  readonly peer: string | undefined;
  readonly operation: string;
  readonly isWrite: boolean;
  doneUs: Micros = Infinity;
  readonly #server: string;
  readonly #line: string;
  readonly #sent = new Text();
  readonly #body = new Text();
  readonly #responseBody = new Text();
  #status: number | null = null;
  #responseSite: SourceSite | null | undefined;

  constructor(log: CallLog, method: string, target: string) {
    ({ origin: this.origin, peer: this.peer } = log.sender());
    this.operation = `${method} ${target.replace(/\?.*|(?<![^/])[^/?\d]*\d[^/?]*/g, '')}`;
    this.isWrite = method !== 'GET' && method !== 'HEAD';
    this.#server = log.server;
    this.#line = `${method} ${target}`;
  }

  get request(): string {
    return this.#sent.value;
  }

  get reply(): string | null {
    return this.#status === null ? null : `${this.#status} ${this.#responseBody.value}`;
  }

  get isFailed(): boolean {
    return this.#status === null || this.#status >= 400;
  }

  onSent(bytes: readonly Uint8Array[], message: Message, part: Part): void {
    this.#sent.add(bytes);
    this.#body.add(readableIn(message, part));
  }

  /** Without a message, the response has no body. */
  onReceived(log: CallLog, status: number, message?: Message, part?: Part): void {
    this.#status = status;
    this.doneUs = log.now();
    this.#responseSite = log.responseSite();
    if (message && part && log.hasRoom()) this.#responseBody.add(readableIn(message, part));
  }

  tell(story: Story): StoryStep {
    const [text, { reply }] = [brief(`${this.#line} ${this.#body.value}`), this];
    const facts = { server: this.#server, text, reply: reply && brief(reply) };
    return story.add(this.origin, { did: 'call', ...facts });
  }

  tellResponse(story: Story, record: string): StoryStep {
    return story.add(
      { machine: this.#server, atUs: this.doneUs, site: this.#responseSite },
      { did: 'accept', record, client: this.origin.machine, status: this.#status ?? Number.NaN },
    );
  }
}
