/** Logs in to MongoDB with SCRAM-SHA-256, or with SCRAM-SHA-1 if the user has only that. */

import { md5 } from '@noble/hashes/legacy.js';
import { LoginError, type ServerLogin } from '../../../services/servers/login.ts';
import type { OwnLine } from '../../../services/servers/reader.ts';
import { clientFinal, clientFirst } from '../../../services/servers/scram.ts';
import type { Document } from '../bson.ts';
import { encodeRequest, errorOf, parseResponse } from '../wire.ts';

/** Sends nothing without a password. Throws LoginError. */
export async function logIn(line: OwnLine, login: ServerLogin): Promise<void> {
  const { user = 'root', password, authSource: $db = 'admin' } = login;
  if (password === undefined) return;
  const ask = async (command: Document): Promise<Document> => {
    const response = await line.exchange(encodeRequest({ ...command, $db }), parseResponse);
    const error = errorOf(response);
    if (error === null) return response;
    throw new LoginError(login, `${error} Its authSource is ${$db}`);
  };
  const { saslSupportedMechs } = await ask({ isMaster: 1, saslSupportedMechs: `${$db}.${user}` });
  const hasSha256 = saslSupportedMechs?.includes('SCRAM-SHA-256') ?? true;
  const mechanism = hasSha256 ? 'SCRAM-SHA-256' : 'SCRAM-SHA-1';
  const digest = Buffer.from(md5(Buffer.from(`${user}:mongo:${password}`))).toString('hex');
  const account = { user, password: hasSha256 ? password : digest };
  const first = Buffer.from(clientFirst(user));
  const { conversationId, payload } = await ask({ saslStart: 1, mechanism, payload: first });
  const next = (text: string): Promise<Document> =>
    ask({ saslContinue: 1, conversationId, payload: Buffer.from(text) });
  const { done } = await next(clientFinal(mechanism, account, payload.toString('utf8')));
  if (!done) await next('');
}
