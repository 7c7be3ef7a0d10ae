/** Notices the HTTP responses that a process writes to the connections that it accepts. */
import type { Connection, Network } from '../../host/network.ts';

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

export function listeningForResponses(
  network: Network,
  listener: (response: WrittenResponse) => void,
): Network['listen'] {
  const watched = (connection: Connection): Connection => ({
    peer: connection.peer,
    port: connection.port!,
    write(bytes) {
      const status = statusOf(bytes);
      if (status === null) return connection.write(bytes);
      let hasRoom = true;
      const send = (): void => {
        hasRoom = connection.write(bytes);
      };
      listener({ status, connection, send });
      return hasRoom;
    },
    pauseReading: () => connection.pauseReading(),
    resumeReading: () => connection.resumeReading(),
    endWriting: () => connection.endWriting(),
    close: () => connection.close(),
    reset: () => connection.reset(),
  });
  return (port, accept, ready) => network.listen(port, (one) => accept(watched(one)), ready);
}
