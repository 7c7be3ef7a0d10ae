/**
 * Joins both sides of each request. A third-party client's request is known only from the broker's
 * side, so it is shown as sent when it arrived, and its response as received when it was written.
 */
import { appendTo } from '../../base/collections.ts';
import { endsOf, type Rpc } from '../export/exchange.ts';

export interface Message {
  readonly api: string;
  readonly from: string;
  readonly to: string;
  readonly askedUs: number;
  /** −1 where it did not come so far. */
  receivedUs: number;
  answeredUs: number;
  heardUs: number;
  failedUs: number;
  /** Why it was refused, or not answered; empty where all went well. */
  trouble: string;
}

export class Messages {
  /** In the order in which they were asked. */
  readonly all: Message[] = [];
  /** Under way, by their ends, API and number: two connections may use the same, so they queue. */
  readonly #open = new Map<string, Message[]>();

  /** Machines whose client library is Ordeal's own: only their side of a request is traced. */
  readonly #traced = new Set<string>();

  see(record: Rpc): void {
    const { step, api, atUs, errors, failure } = record;
    const { client: from, server: to, key } = endsOf(record);
    if (step === 'asked') this.#traced.add(from);
    const isOneSided = !this.#traced.has(from);
    if (step === 'asked' || (isOneSided && step === 'received')) {
      const receivedUs = isOneSided ? atUs : -1;
      const message = { api, from, to, askedUs: atUs, receivedUs, answeredUs: -1 };
      this.#add(key, { ...message, heardUs: -1, failedUs: -1, trouble: '' });
      return;
    }
    const open = this.#open.get(key);
    if (open === undefined) return;
    const field = `${step}Us` as const;
    const message = open.find((one) => one[field] < 0) ?? open[0]!;
    message[field] = atUs;
    if (failure !== null || errors.length > 0) message.trouble = failure ?? errors.join(', ');
    if (isOneSided) message.heardUs = atUs;
    if (isOneSided || step === 'heard' || step === 'failed') this.#close(key, open, message);
  }

  #add(key: string, message: Message): void {
    this.all.push(message);
    appendTo(this.#open, key, message);
  }

  #close(key: string, open: Message[], message: Message): void {
    if (open.length === 1) this.#open.delete(key);
    else open.splice(open.indexOf(message), 1);
  }
}
