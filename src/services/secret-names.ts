/** Recognises secrets by their name or their look. */
import { anyOf } from '../base/patterns.ts';

const secretName = anyOf(
  /(SECRETS?|PASSWORDS?|PASSWD|PASSPHRASE|TOKEN|APIKEYS?|JAAS)(_|\d|$|KEY)/,
  /(^|_)(PASS|PWD|PW|KEYS?|SALT|PEPPER|TOKENS)(_(ID|BASE64|HEX|\d+))?$/,
  /(^|_)((API|ACCESS|PRIVATE|SIGNING|ENCRYPTION|LICENSE|MASTER)_KEYS?|PASS|PWD)_/,
  /(^|_)(CREDENTIALS?|AUTH|AUTHORIZATION|USER_INFO)$/,
);
const settingName = anyOf(
  /EXPIR|TOPIC|^ALLOW_|(^|_)(MAX|MIN|NUM)_/,
  /(^|_)(PARTITION(ING)?|MESSAGE|RECORD|IDEMPOTENCY|ROUTING|CACHE|SORT|SHARD|LOCK)_KEYS?$/,
  /_(TTL|TIME|TIMEOUT|LIFE|LIFETIME|DURATION|AGE|MS|SECONDS|MINUTES|HOURS|DAYS)$/,
  /_(LENGTH|ROUNDS|FILE|PATH|URL|URI|HOST|PORT|NAME|HEADER|PREFIX|TYPE|ALGORITHM|ISSUER|AUDIENCE)$/,
  /_(LIMIT|COUNT|SIZE|INTERVAL|RATE|ENABLED|MODE|FIELD|ENDPOINT)$/,
);
export const knownLook = anyOf(
  /-----BEGIN [A-Z ]*PRIVATE KEY[\s\S]*/g,
  /\beyJ[\w-]{8,}\.[\w.-]{12,}/,
  /\b(?:[sr]k[-_]|whsec_|gh[pousr]_|github_pat_|glpat-|xox[abp]-|AKIA|AIza|SG\.)[\w.-]{12,}/,
  /(?<=\b(?:Bearer|Basic) )[\w.+/=-]{8,}/,
);

/** `apiKey` and `api-key` as `API_KEY`. */
export const upperSnake = (name: string): string =>
  name
    .replace(/([a-z\d])([A-Z])/g, '$1_$2')
    .replace(/\W+/g, '_')
    .toUpperCase();

export const isSecretName = (name: string): boolean =>
  secretName.test(upperSnake(name)) && !settingName.test(upperSnake(name));

/** A bare `key` is the key of a record, not a credential. */
export const isCredential = (name: string): boolean =>
  isSecretName(name) && !/^KEYS?$/.test(upperSnake(name));
