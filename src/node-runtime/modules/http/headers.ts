/** The header methods of http.OutgoingMessage, and the checks of names and values. */
import { checkType, invalidType, invalidValue } from '../arguments.ts';
import { codedError } from '../coded-error.ts';

export type Value = string | number | readonly string[];
export type Field = [name: string, value: Value];
export type HeaderInput = Readonly<Record<string, Value>> | readonly unknown[];

export interface HeaderState {
  /** By lower-case name. */
  readonly headers: Map<string, Field>;
  /** A removed header is not added automatically. */
  readonly removed: Set<string>;
  trailers: string;
}

interface Holder {
  readonly outgoing: HeaderState;
  readonly _header: string | null;
  setHeader(name: string, value: Value): unknown;
}

function keyOf(name: string): string {
  checkType('name', name, 'string');
  return name.toLowerCase();
}

export const headerMethods = {
  getHeader(this: Holder, name: string): Value | undefined {
    return this.outgoing.headers.get(keyOf(name))?.[1];
  },

  hasHeader(this: Holder, name: string): boolean {
    return this.outgoing.headers.has(keyOf(name));
  },

  setHeader(this: Holder, name: string, value: Value): unknown {
    if (this._header) throw alreadySent('set');
    validateHeaderName(name);
    validateHeaderValue(name, value);
    this.outgoing.headers.set(keyOf(name), [name, value]);
    return this;
  },

  appendHeader(this: Holder, name: string, value: Value): unknown {
    if (this._header) throw alreadySent('append');
    const before = this.outgoing.headers.get(keyOf(name));
    if (before === undefined) return this.setHeader(name, value);
    return this.setHeader(before[0], [before[1], value].flat() as string[]);
  },

  setHeaders(this: Holder, headers: Map<string, Value>): unknown {
    if (this._header) throw alreadySent('set');
    if (typeof headers?.get !== 'function') {
      throw invalidType('headers', 'an instance of Headers or Map', headers);
    }
    const cookies = [...headers].flatMap(([name, value]) => (name === 'set-cookie' ? value : []));
    for (const [name, value] of headers) {
      this.setHeader(name, name === 'set-cookie' ? cookies.map(String) : value);
    }
    return this;
  },

  removeHeader(this: Holder, name: string): void {
    const key = keyOf(name);
    if (this._header) throw alreadySent('remove');
    this.outgoing.headers.delete(key);
    this.outgoing.removed.add(key);
  },

  getHeaders(this: Holder): Record<string, Value> {
    const entries = [...this.outgoing.headers].map(([key, [, value]]) => [key, value]);
    return Object.setPrototypeOf(Object.fromEntries(entries), null);
  },

  getHeaderNames(this: Holder): string[] {
    return [...this.outgoing.headers.keys()];
  },

  getRawHeaderNames(this: Holder): string[] {
    return [...this.outgoing.headers.values()].map(([name]) => name);
  },

  addTrailers(this: Holder, trailers: HeaderInput): void {
    this.outgoing.trailers = headerLines(fieldsOf(trailers));
  },
};

/** Takes an object, a list of pairs, or names and values in one list. */
export function fieldsOf(headers: HeaderInput | null | undefined): Field[] {
  if (!Array.isArray(headers)) return Object.entries(headers ?? {}) as Field[];
  if (Array.isArray(headers[0])) return [...headers];
  if (headers.length % 2 !== 0) throw invalidValue('headers', headers);
  return headers.flatMap((name, at): Field[] => (at % 2 ? [] : [[name, headers[at + 1]]]));
}

export function headerLines(fields: readonly Field[]): string {
  const lines = fields.flatMap(([name, value]) => {
    validateHeaderName(name);
    validateHeaderValue(name, value);
    const values = [value].flat();
    const joined = /^cookie$/i.test(name) && values.length > 1 ? [values.join('; ')] : values;
    return joined.map((one) => `${name}: ${one}\r\n`);
  });
  return lines.join('');
}

export const token = /^[!#$%&'*+\-.^`|~\w]+$/;
export const forbiddenCharacter = /[^\t\x20-\x7e\x80-\xff]/;

export function validateHeaderName(name: unknown, label = 'Header name'): void {
  if (typeof name === 'string' && token.test(name)) return;
  const message = `${label} must be a valid HTTP token ["${name}"]`;
  throw codedError('ERR_INVALID_HTTP_TOKEN', message, {}, TypeError);
}

export function validateHeaderValue(name: string, value: unknown): void {
  if (value === undefined) {
    const message = `Invalid value "undefined" for header "${name}"`;
    throw codedError('ERR_HTTP_INVALID_HEADER_VALUE', message, {}, TypeError);
  }
  if (!forbiddenCharacter.test(String(value))) return;
  const message = `Invalid character in header content ["${name}"]`;
  throw codedError('ERR_INVALID_CHAR', message, {}, TypeError);
}

export const alreadySent = (what: string): Error =>
  codedError('ERR_HTTP_HEADERS_SENT', `Cannot ${what} headers after they are sent to the client`);
