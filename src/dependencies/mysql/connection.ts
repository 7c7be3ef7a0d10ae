/** A connection to the real server. */
import { type RealServer, ServerError } from '../../services/context/real-server.ts';
import { type Parse, ServerSocket } from '../../services/lock-step/socket.ts';
import { parserFor, type Response, textRows } from './response.ts';
import { command, type Login, lengthOf, loginPacket, packet, query, Reader } from './wire.ts';

const parsePacket: Parse<Buffer> = (bytes) => {
  const length = lengthOf(bytes);
  return length === null ? null : { length, value: bytes.subarray(0, length) };
};

export const ownLogin = (database = ''): Login => ({ flags: -1, collation: 45, database });

export class MysqlConnection extends ServerSocket {
  readonly version: string;
  /** The server's id of its thread. */
  readonly thread: number;

  constructor(server: RealServer, user: string, login: Login) {
    super(server);
    const reader = new Reader(this.read(parsePacket), 5);
    this.version = reader.name();
    this.thread = reader.integer(4);
    this.send(loginPacket(user, login));
    let response = this.read(parsePacket);
    // The server may ask for its own plugin. An empty password is the same for each.
    if (response[4] === 0xfe) {
      this.send(packet(response[3]! + 1));
      response = this.read(parsePacket);
    }
    if (response[4] !== 0) throw new ServerError(`a login failed: ${response.subarray(13)}`);
  }

  /** The response may be an error. */
  attempt(sql: string): Response {
    this.send(query(sql));
    return this.read(parserFor(command.query));
  }

  run(sql: string): (string | null)[][] {
    const response = this.attempt(sql);
    if (response.error) throw new ServerError(`${sql} failed: ${response.error.text}`);
    return textRows(response);
  }
}
