/** The account with which Ordeal logs in to a real server. */

/** `server.login` of a scenario. */
export interface ServerLogin {
  readonly user?: string | undefined;
  readonly password?: string | undefined;
  readonly database?: string | undefined;
  /** The MongoDB database that has the user. */
  readonly authSource?: string | undefined;
}

/** The server has rejected a login, or a request without one. */
export class LoginError extends Error {
  /** `response` is the server's own message. */
  constructor({ password }: ServerLogin, response: string) {
    const remedy = password === undefined ? 'set' : 'correct';
    super(`${remedy} server.login.password, and check server.login.user (${response})`);
  }
}

/** The part of a URL before its host, with the `@`. */
export const userInfo = (user: string, password: string): string =>
  `${encodeURIComponent(user)}:${encodeURIComponent(password)}@`;

/** `mask` repeats if it is shorter. */
export const xor = (bytes: Uint8Array, mask: Uint8Array): Uint8Array =>
  Uint8Array.from(bytes, (byte, at) => byte ^ mask[at % mask.length]!);
