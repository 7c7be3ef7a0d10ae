/** Finds the start of each Kafka request in the bytes that are written to one connection. */

import { apiByKey } from '../../kafka/protocol/apis.ts';

interface RequestHead {
  readonly apiKey: number;
  readonly correlationId: number;
}

/** Size, API key, API version and correlation id. */
const requestHeadBytes = 12;

export class RequestFramer<Cause> {
  #head: number[] = [];
  #cause: Cause | undefined;
  #left = 0;

  /** `onRequest` gets the `cause` of the write that had the request's first byte. */
  write(
    bytes: Uint8Array,
    cause: Cause,
    onRequest: (head: RequestHead, cause: Cause) => void,
  ): void {
    for (let at = 0; at < bytes.length;) {
      const skipped = Math.min(this.#left, bytes.length - at);
      this.#left -= skipped;
      at += skipped;
      if (at === bytes.length) return;
      if (this.#head.length === 0) this.#cause = cause;
      this.#head.push(bytes[at++]!);
      if (this.#head.length < requestHeadBytes) continue;
      const head = new DataView(Uint8Array.from(this.#head).buffer);
      this.#left = Math.max(0, head.getUint32(0) + 4 - requestHeadBytes);
      this.#head = [];
      onRequest({ apiKey: head.getInt16(4), correlationId: head.getInt32(8) }, this.#cause!);
    }
  }
}

/** Implements `Messaging.followPolls`. */
export function followFetches(): (written: Uint8Array) => boolean {
  const framer = new RequestFramer<null>();
  let isFetch = false;
  return (written) => {
    framer.write(written, null, ({ apiKey }) => {
      const name = apiByKey.get(apiKey)?.name;
      isFetch = name === 'Fetch' || name === 'ShareFetch';
    });
    return isFetch;
  };
}
