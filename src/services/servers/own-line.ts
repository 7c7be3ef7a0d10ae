/** Ordeal's own connection to a real server, from the server's machine. */

import type { Connection, ConnectionHandler } from '../../host/network.ts';
import type { OwnLine, ParseResponse } from './reader.ts';

export class LocalLine implements OwnLine {
  isClosed = false;
  readonly #server: ConnectionHandler;
  #unread = Buffer.alloc(0);
  #wake = (): void => {};

  constructor(port: number, accept: (connection: Connection) => ConnectionHandler) {
    const close = (): void => {
      this.isClosed = true;
      this.#wake();
    };
    this.#server = accept({
      peer: 'localhost:0',
      port,
      write: (bytes) => {
        this.#unread = Buffer.concat([this.#unread, bytes]);
        this.#wake();
        return true;
      },
      endWriting: close,
      close,
      reset: close,
      pauseReading() {},
      resumeReading() {},
    });
  }

  async exchange<T>(request: Uint8Array, parse: ParseResponse<T>): Promise<T> {
    if (request.length > 0) this.#server.onData(request);
    for (;;) {
      const found = parse(this.#unread);
      if (found !== null) {
        this.#unread = this.#unread.subarray(found.length);
        return found.value;
      }
      if (this.isClosed) throw new Error("the server closed Ordeal's connection");
      await new Promise<void>((wake) => {
        this.#wake = wake;
      });
    }
  }

  close(): void {
    this.isClosed = true;
    this.#server.onClose('ended');
    this.#wake();
  }
}
