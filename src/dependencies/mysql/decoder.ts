/** Pairs the commands of one connection with their responses. Each statement is a fault point. */

import type { DecodedFrame, DecodedRequest } from '../../services/effects/decoding/decoder.ts';
import { Unreadable } from '../../services/effects/decoding/unreadable.ts';
import { effectOf } from '../sql/effect.ts';
import { describe, type Prepared, PreparedStatements } from './prepared.ts';
import { errorFor, hasResponse } from './protocol.ts';
import { parserFor, type Response } from './response.ts';
import { command, lengthOf, littleEndian, packet } from './wire.ts';

export interface Command {
  readonly id: number;
  /** Its packet. If `injected` is set, the first four bytes are not a valid header. */
  readonly request: Buffer;
  /** The number of the error with which a fault makes it fail. */
  readonly injected: number | undefined;
  /** The statement that it prepares or executes. */
  readonly prepared: Prepared | undefined;
}

export interface PacketFrame extends DecodedRequest {
  /** Undefined for the packets of the login and of replication. */
  readonly command?: Command;
}

export interface ResponseFrame extends DecodedFrame {
  readonly to?: Command;
  readonly result?: Response;
}

const knownCommands: readonly number[] = Object.values(command);
/** COM_BINLOG_DUMP, COM_REGISTER_SLAVE and COM_BINLOG_DUMP_GTID. A replica writes nothing. */
const replicaCommands: readonly number[] = [0x12, 0x15, 0x1e];
const mostPacketBytes = 4 + 0xff_ffff;

export class MysqlDecoder {
  readonly awaited: Command[] = [];
  readonly #statements = new PreparedStatements();
  #sent = 0;
  #isReplica = false;

  request(bytes: Buffer): PacketFrame | null {
    const length = lengthOf(bytes);
    if (length === null) return null;
    const given = bytes.subarray(0, length);
    // The packets of the login have later sequence numbers.
    this.#isReplica ||= given[3] === 0 && replicaCommands.includes(given[4]!);
    if (given[3] !== 0 || this.#isReplica) return { length, id: null };
    const injected = given[4] === command.fail ? given.readUInt16LE(5) : undefined;
    const request = injected === undefined ? given : given.subarray(3);
    const kind = request[4]!;
    if (!knownCommands.includes(kind)) throw new Unreadable(`the MySQL command ${kind}`);
    if (kind === command.execute && request[9]! & 1) throw new Unreadable('a cursor');
    if (length === mostPacketBytes) throw new Unreadable('a request of 16 MiB or more');
    const prepared =
      kind === command.prepare ? this.#statements.add(request) : this.#statements.of(request);
    const own: Command = { id: this.#sent++, request, injected, prepared };
    if (!hasResponse(kind)) return { length, id: null, command: own };
    this.awaited.push(own);
    const executed = kind === command.execute ? prepared?.text : '';
    const sql = kind === command.query ? request.toString('utf8', 5) : (executed ?? '');
    const effect = effectOf(sql);
    if (effect === undefined) return { length, id: own.id, command: own };
    const fail: PacketFrame['fail'] = (isRetriable, variant = 0) => {
      const code = littleEndian(errorFor(effect.operation, sql, isRetriable, variant), 2);
      return { request: packet(0, [command.fail], code, given.subarray(4)), response: null };
    };
    return { length, id: own.id, command: own, effect, fail };
  }

  response(bytes: Buffer): ResponseFrame | null {
    const [to] = this.awaited;
    if (to === undefined) {
      const length = lengthOf(bytes);
      return length === null ? null : { length, id: null };
    }
    const { length, value: result } = parserFor(to.request[4]!)(bytes) ?? {};
    if (length === undefined || result === undefined) return null;
    this.awaited.shift();
    if (to.request[4] === command.prepare) describe(to.prepared!, result.bytes);
    return { length, id: to.id, to, result };
  }
}
