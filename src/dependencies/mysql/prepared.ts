/** The prepared statements of one connection. Their ids count from 1, and include failed ones. */

import type { SqlEvent } from '../sql/events.ts';
import { type Column, parametersOf } from './values.ts';
import { command, preparedIn } from './wire.ts';

export type Statement = Pick<SqlEvent, 'text' | 'parameters'>;

export interface Prepared {
  readonly text: string;
  /** The number of its parameters, once the server has responded. */
  count: number;
  /** An execution may leave out the types of the one before it. */
  readonly types: Column[];
}

export class PreparedStatements {
  readonly #all: Prepared[] = [];

  add(request: Buffer): Prepared {
    this.#all.push({ text: request.toString('utf8', 5), count: 0, types: [] });
    return this.#all.at(-1)!;
  }

  /** The statement that a request executes. */
  of(request: Buffer): Prepared | undefined {
    return request[4] === command.execute ? preparedIn(request, this.#all) : undefined;
  }
}

export function describe(prepared: Prepared, response: Buffer): void {
  prepared.count = response[4] === 0 ? response.readUInt16LE(11) : 0;
}

/** Null for a request that runs no statement. */
export function statementOf(request: Buffer, prepared: Prepared | undefined): Statement | null {
  if (request[4] === command.query) return { text: request.toString('utf8', 5), parameters: [] };
  if (prepared === undefined || request[4] !== command.execute || request.length < 14) return null;
  return { text: prepared.text, parameters: parametersOf(request, prepared.count, prepared.types) };
}
