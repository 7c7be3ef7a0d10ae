/** Node's checks of arguments, with its error codes and messages. */
import { inspect } from 'node:util';
import { codedError } from './coded-error.ts';

const subject = (name: string): string =>
  `The "${name}" ${name.includes('.') ? 'property' : 'argument'}`;

function received(value: unknown): string {
  if (value === null || value === undefined) return String(value);
  if (typeof value === 'function') return `function ${value.name}`;
  if (typeof value === 'object') {
    const name = value.constructor?.name;
    return name ? `an instance of ${name}` : inspect(value, { depth: -1 });
  }
  const text = typeof value === 'string' && value.length > 28 ? `${value.slice(0, 25)}...` : value;
  return `type ${typeof value} (${inspect(text)})`;
}

/** `expected` completes "must be", as in `of type string`. */
export function invalidType(name: string, expected: string, value: unknown): Error {
  const message = `${subject(name)} must be ${expected}. Received ${received(value)}`;
  return codedError('ERR_INVALID_ARG_TYPE', message, {}, TypeError);
}

export function invalidValue(name: string, value: unknown, reason = 'is invalid'): Error {
  const kind = name.includes('.') ? 'property' : 'argument';
  const message = `The ${kind} '${name}' ${reason}. Received ${inspect(value)}`;
  return codedError('ERR_INVALID_ARG_VALUE', message, {}, TypeError);
}

export function outOfRange(name: string, range: string, value: unknown): Error {
  const isLong = typeof value === 'bigint' || Number.isInteger(value);
  const text = inspect(value, { numericSeparator: isLong && Math.abs(Number(value)) > 2 ** 32 });
  const message = `The value of "${name}" is out of range. It must be ${range}. Received ${text}`;
  return codedError('ERR_OUT_OF_RANGE', message, {}, RangeError);
}

export function checkType(
  name: string,
  value: unknown,
  type: 'string' | 'number' | 'boolean' | 'function',
): void {
  if (typeof value !== type) throw invalidType(name, `of type ${type}`, value);
}

export function checkObject(name: string, value: unknown): void {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw invalidType(name, 'of type object', value);
  }
}

export function checkInteger(
  name: string,
  value: unknown,
  least = Number.MIN_SAFE_INTEGER,
  most = Number.MAX_SAFE_INTEGER,
): number {
  if (typeof value !== 'number') throw invalidType(name, 'of type number', value);
  if (!Number.isInteger(value)) throw outOfRange(name, 'an integer', value);
  if (value < least || value > most) throw outOfRange(name, `>= ${least} && <= ${most}`, value);
  return value;
}

export function checkSignal(name: string, signal: unknown): void {
  if (signal === undefined) return;
  if (typeof signal !== 'object' || signal === null || !('aborted' in signal)) {
    throw invalidType(name, 'an instance of AbortSignal', signal);
  }
}

export function abortError(signal: AbortSignal): Error {
  const error = new Error('The operation was aborted', { cause: signal.reason });
  return Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' });
}

export const viewOf = (view: ArrayBufferView): Uint8Array =>
  view instanceof Uint8Array ? view : new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
