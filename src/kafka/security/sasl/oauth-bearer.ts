/**
 * SASL OAUTHBEARER (RFC 7628) with JSON Web Tokens. A rejected token gets a JSON challenge, and the
 * exchange fails when the client acknowledges it.
 */
import type { WallMs } from '../../../base/ids.ts';
import type { Claims, TokenSettings } from '../config.ts';
import { fromBase64, textOf, utf8 } from './encoding.ts';
import { type Exchange, noToken, type Step } from './exchange.ts';

const invalidToken = '{"status":"invalid_token"}';
const separator = '\x01';

export interface BearerOptions {
  readonly settings: TokenSettings;
  readonly acceptsAny: boolean;
  readonly nowMs: () => WallMs;
}

export function bearerExchange({ settings, acceptsAny, nowMs }: BearerOptions): Exchange {
  let rejected: string | null = null;
  const reject = (reason: string): Step => {
    rejected = reason;
    return { kind: 'challenge', token: utf8(invalidToken), rejection: reason };
  };
  return (bytes) => {
    if (rejected !== null) return { kind: 'failure', reason: rejected, message: invalidToken };
    const [header = '', ...pairs] = textOf(bytes).split(separator);
    const token = /^auth=bearer +(\S+)$/i.exec(
      pairs.find((one) => one.startsWith('auth=')) ?? '',
    )?.[1];
    const gs2 = /^n,(?:a=([^,]*))?,$/.exec(header);
    if (token === undefined || gs2 === null)
      return { kind: 'failure', reason: 'its message is malformed' };
    if (acceptsAny) {
      const user = partOf(token, 1)?.[settings.principalClaim];
      return {
        kind: 'success',
        token: noToken,
        user: typeof user === 'string' ? user : 'ANONYMOUS',
      };
    }
    const decide = (claims: Claims): Step => {
      const problem = claimsProblem(claims, settings, nowMs());
      if (problem !== null) return reject(problem);
      const user = claims[settings.principalClaim] as string;
      if (gs2[1] && gs2[1] !== user) return reject('its authorization id is not the principal');
      const expiresAtMs = Math.floor((claims.exp as number) * 1000);
      return { kind: 'success', token: noToken, user, expiresAtMs };
    };
    if (settings.verify !== undefined) {
      return settings.verify(token).then(decide, (error: Error) => reject(error.message));
    }
    const claims = partOf(token, 1);
    if (claims === null) return reject('its token is not a JSON Web Token');
    const isUnsigned = partOf(token, 0)?.alg === 'none' && !token.split('.')[2];
    return isUnsigned || settings.ignoresSignature
      ? decide(claims)
      : reject('its token is signed, but no keys are configured');
  };
}

function partOf(token: string, index: number): Claims | null {
  try {
    const part: unknown = JSON.parse(textOf(fromBase64(token.split('.')[index] ?? '') ?? noToken));
    return typeof part === 'object' ? (part as Claims | null) : null;
  } catch {
    return null;
  }
}

function claimsProblem(claims: Claims, settings: TokenSettings, nowMs: WallMs): string | null {
  const { principalClaim, clockSkewMs, issuer, audiences } = settings;
  const { exp, iat, iss, aud, [principalClaim]: user } = claims;
  if (typeof user !== 'string' || user.trim() === '')
    return `its token has no ${principalClaim} claim`;
  if (typeof exp !== 'number') return 'its token has no exp claim';
  if (nowMs - clockSkewMs >= exp * 1000) return 'its token has expired';
  if (typeof iat === 'number' && nowMs + clockSkewMs < iat * 1000) {
    return 'its token was issued in the future';
  }
  if (issuer !== undefined && iss !== issuer) return 'its token has another issuer';
  const isForUs = audiences?.some((audience) => [aud].flat().includes(audience)) ?? true;
  return isForUs ? null : 'its token has another audience';
}
