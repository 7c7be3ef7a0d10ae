/** HTTP requests and responses, as the callbacks of a scenario see them. */

import * as z from 'zod';
import type { Address } from '../../host/network.ts';

/** A request as it was sent. Header names are in lower case. */
export interface HttpCall {
  readonly method: string;
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/** The response to an HTTP request of the scenario's `load`. Header names are in lower case. */
export interface HttpResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/**
 * The response of a stubbed HTTP endpoint. The default is status 200 with the body `{}`. A body
 * that is not a string is sent as JSON.
 */
export interface StubResponse {
  readonly status?: number | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly body?: unknown;
}

/**
 * Computes a stubbed endpoint's response. A flow counts a call as an output only if it gets 2xx.
 */
export type Respond = (call: HttpCall) => StubResponse;

export const urlSchema = z.url({
  protocol: /^https?$/,
  error: 'expected a URL such as http://bank/charges',
});

export function addressOfUrl(url: string): Address {
  const { hostname, port, protocol } = new URL(url);
  return { host: hostname, port: Number(port || (protocol === 'https:' ? 443 : 80)) };
}

/** Converts a pattern in which `*` stands for any text to the source of a regular expression. */
export const wildcards = (pattern: string): string =>
  pattern.replace(/[^\w*]/g, '\\$&').replace(/\*+/g, '.*');

/** Decodes percent escapes, except those of `%`, `*` and `/`, which are special in a pattern. */
const unescaped = (path: string): string =>
  path.replace(/%([\da-f]{2})/gi, (all, hex: string) =>
    /2[5af]/i.test(hex) ? all.toUpperCase() : String.fromCharCode(Number.parseInt(hex, 16)),
  );

/** Returns a test of whether a path equals or is below the URL's path, ignoring escaping. */
export function pathMatcher(url: string): (path: string) => boolean {
  const pattern = unescaped(new URL(url).pathname.replace(/\/$/, ''));
  const start = new RegExp(`^${wildcards(pattern)}(/|$)`, 's');
  return (path) => start.test(unescaped(path));
}
