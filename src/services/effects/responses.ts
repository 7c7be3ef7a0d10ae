/** Notices the HTTP responses that a process writes to the connections that it accepts. */

import type { Connection } from '../../host/network.ts';
import type { Stage } from './intercept.ts';

export interface WrittenResponse {
  readonly status: number;
  readonly connection: Connection;
  /** Sends the bytes that begin the response. The listener must call it, unless it drops them. */
  send(): void;
}

/** Null unless the bytes begin a final response. */
export function statusOf(bytes: Uint8Array): number | null {
  const line = /^HTTP\/1\.[01] ([2-5]\d\d)/.exec(String.fromCharCode(...bytes.subarray(0, 12)));
  return line === null ? null : Number(line[1]);
}

export const onResponses =
  (listener: (response: WrittenResponse) => void): Stage =>
  (next, connection) => ({
    write(bytes) {
      const status = statusOf(bytes);
      if (status === null) return next.write(bytes);
      let hasRoom = true;
      const send = (): void => {
        hasRoom = next.write(bytes);
      };
      listener({ status, connection, send });
      return hasRoom;
    },
  });
