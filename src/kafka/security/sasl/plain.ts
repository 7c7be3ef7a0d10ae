/** SASL PLAIN (RFC 4616). Clients see the messages that Apache Kafka sends. */
import { quoted, textOf } from './encoding.ts';
import { type Exchange, noToken, otherAuthorizationId, type Step } from './exchange.ts';

const failure = (reason: string, message: string): Step => ({ kind: 'failure', reason, message });

export const plainExchange =
  (isValid: (user: string, password: string) => boolean): Exchange =>
  (token) => {
    const parts = textOf(token).split('\0', 4);
    const [authorizationId, user = '', password = ''] = parts;
    if (parts.length !== 3) {
      const message = `Invalid SASL/PLAIN response: expected 3 tokens, got ${parts.length}`;
      return failure('its token is malformed', message);
    }
    if (user === '')
      return failure('no user name', 'Authentication failed: username not specified');
    if (password === '') {
      return failure('no password', 'Authentication failed: password not specified');
    }
    if (!isValid(user, password)) {
      const reason = `unknown user or wrong password for ${quoted(user)}`;
      return failure(reason, 'Authentication failed: Invalid username or password');
    }
    if (authorizationId !== '' && authorizationId !== user) return otherAuthorizationId;
    return { kind: 'success', token: noToken, user };
  };
