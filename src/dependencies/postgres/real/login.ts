/** Logs in to PostgreSQL: trusted, or with a password in clear text, with md5 or with SCRAM. */

import { md5 } from '@noble/hashes/legacy.js';
import { LoginError, type ServerLogin } from '../../../services/servers/login.ts';
import type { OwnLine, ParseResponse } from '../../../services/servers/reader.ts';
import { clientFinal, clientFirst } from '../../../services/servers/scram.ts';
import { errorOf, type Message, messageOf, splitMessages, startUpPacket, typeOf } from '../wire.ts';

const method = { ok: 0, clearText: 3, md5: 5, sasl: 10, saslContinue: 11, saslFinal: 12 } as const;
const invalidPassword = '28P01';

const isChallenge = (message: Message): boolean =>
  typeOf(message) === 'R' && message[8] !== method.ok && message[8] !== method.saslFinal;

/** The messages up to one for which `isLast` holds. */
export const until =
  (isLast: (message: Message) => boolean): ParseResponse<Message[]> =>
  (bytes) => {
    const { messages, rest } = splitMessages(bytes, Infinity);
    return messages.some(isLast) ? { length: bytes.length - rest.length, value: messages } : null;
  };

const nextStep = until((one) => 'ZE'.includes(typeOf(one)) || isChallenge(one));

const md5Of = (...parts: (string | Uint8Array)[]): string =>
  Buffer.from(md5(Buffer.concat(parts.map((one) => Buffer.from(one))))).toString('hex');

function responseTo(challenge: Message, user: string, password: string): Message {
  const data = Buffer.from(challenge.subarray(9));
  switch (challenge[8]) {
    case method.clearText:
      return messageOf('p', password);
    case method.md5:
      return messageOf('p', `md5${md5Of(md5Of(password, user), data)}`);
    case method.sasl: {
      const first = Buffer.from(clientFirst(user));
      return messageOf('p', 'SCRAM-SHA-256', first.length, first);
    }
    case method.saslContinue: {
      const final = clientFinal('SCRAM-SHA-256', { user, password }, data.toString());
      return messageOf('p', Buffer.from(final));
    }
    default:
      throw new Error('its login method is not supported: use scram-sha-256 in pg_hba.conf');
  }
}

/** Throws LoginError, or SqlError if the server rejects the connection for another reason. */
export async function logIn(line: OwnLine, login: ServerLogin): Promise<void> {
  const { user = 'postgres', database = 'postgres', password } = login;
  for (let request = startUpPacket({ user, database, application_name: 'ordeal' }); ;) {
    const messages = await line.exchange(request, nextStep);
    const error = errorOf(messages);
    if (error) throw error.code === invalidPassword ? new LoginError(login, error.message) : error;
    const challenge = messages.find(isChallenge);
    if (challenge === undefined) return;
    if (password === undefined) throw new LoginError(login, `${user} needs a password`);
    request = responseTo(challenge, user, password);
  }
}
