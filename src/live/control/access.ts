/**
 * Who may use the control API. With a token, whoever presents it. Without one, the programs of this
 * computer. A web page never may: its requests name an origin, or use a host name that is not ours.
 */
import { createHash, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { isBeyondLoopback } from '../addresses.ts';
import { hasLoopbackHost } from './local-request.ts';

export interface ControlOptions {
  readonly host: string;
  /** 0 takes a free port. */
  readonly port: number;
  readonly token: string | undefined;
}

export const tokenVariable = 'ORDEAL_CONTROL_TOKEN';

/** Why the API may not listen with these options. `setting` is where the token is given. */
export function tokenProblem({ host, token }: ControlOptions, setting: string): string | null {
  if (token !== undefined) {
    const isUsable = /^[!-~]{16,1024}$/.test(token);
    return isUsable ? null : `${setting} must be 16 to 1,024 ASCII characters without spaces`;
  }
  if (!isBeyondLoopback(host)) return null;
  return `the control API needs a token on ${host}: set ${setting}, or listen on 127.0.0.1`;
}

export type Denial = readonly [status: 401 | 403, why: string];

/** Null if the request is allowed. A public route needs no token. */
export function denial(
  request: IncomingMessage,
  token: string | undefined,
  isPublic: boolean,
): Denial | null {
  const { origin, authorization = '', 'sec-fetch-site': site } = request.headers;
  if (token === undefined && !hasLoopbackHost(request)) {
    return [403, 'the Host header must be 127.0.0.1'];
  }
  if (origin !== undefined || site !== undefined) {
    return [403, 'requests from web pages are not allowed'];
  }
  if (token === undefined || isPublic) return null;
  const [, given = ''] = /^Bearer +(\S+)$/i.exec(authorization) ?? [];
  // Digests have one length, so the time of the comparison reveals nothing about the token.
  if (timingSafeEqual(digest(given), digest(token))) return null;
  return [401, 'the token is missing or wrong: send the header "Authorization: Bearer <token>"'];
}

const digest = (text: string): Buffer => createHash('sha256').update(text).digest();
