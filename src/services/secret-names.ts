/** Recognises secrets by their name or their look. */
import { anyOf } from '../base/patterns.ts';

const secretName = anyOf(
  /(SECRET|PASSWORD|PASSWD|PASSPHRASE|TOKEN|APIKEY|JAAS)S?(_|\d|$|KEY)/,
  /(^|_)(PASS|PWD|PW|KEYS?|SALT|PEPPER)(_(ID|BASE64|HEX|\d+))?$/,
  /(^|_)(CREDENTIALS?|AUTH|AUTHORIZATION|USER_INFO)$/,
);
const settingName = anyOf(
  /EXPIR|TOPIC|^ALLOW_/,
  /_(TTL|TIME|TIMEOUT|LIFE|LIFETIME|DURATION|AGE|MS|SECONDS|MINUTES|HOURS|DAYS)$/,
  /_(LENGTH|ROUNDS|FILE|PATH|URL|URI|HOST|PORT|NAME|HEADER|PREFIX|TYPE|ALGORITHM|ISSUER|AUDIENCE)$/,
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
  isSecretName(name) &&
  !/^((PARTITION|MESSAGE|IDEMPOTENCY|ROUTING)_)?KEYS?$/.test(upperSnake(name));
