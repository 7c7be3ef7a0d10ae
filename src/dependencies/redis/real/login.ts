/** Logs in to Redis with `requirepass`, or as a user of its ACL. */

import { LoginError, type ServerLogin } from '../../../services/servers/login.ts';
import type { OwnLine } from '../../../services/servers/reader.ts';
import { encode, oneValue } from './resp.ts';

const bytesOf = (text: string): string => Buffer.from(text).toString('latin1');

/** Sends nothing without a user and a password. Throws LoginError. */
export async function logIn(line: OwnLine, login: ServerLogin): Promise<void> {
  if ((login.user ?? login.password) === undefined) return;
  const { user = 'default', password = '' } = login;
  const reply = await line.exchange(encode('auth', bytesOf(user), bytesOf(password)), oneValue);
  if (reply instanceof Error) throw new LoginError(login, reply.message);
}
