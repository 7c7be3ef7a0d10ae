/**
 * Removes credentials from what a trial stores or prints. A credential is recognised by its name,
 * its place in a URL or its look. Once recognised, its value is removed from any other text too.
 */
import { anyOf } from '../base/patterns.ts';
import { isCredential, knownLook } from './secret-names.ts';

export const redacted = '[redacted]';

const hint = /secret|pass|pwd|token|key|jaas|credential|auth|cookie|signature|session|user_?info/i;
const isSecretField = (name: string): boolean =>
  hint.test(name) && (isCredential(name) || /^((set-)?cookie|signature)$/i.test(name));

const inUrl = anyOf(
  /(?<=:\/\/[^\s:/@]{0,200}:)(?!\d{2,5}\/)(?:(?!:\/\/)\S){1,500}?(?=@[^\s@/]*(?:[\s/]|$))/g,
  /(?<=https?:\/\/)[^\s:/@]{1,500}(?=@)/,
);
/** A name and its value: quoted, right after `=`, or after `: ` if it has a digit. */
const named =
  /(?<![\w.-])([\w.-]{1,60})(?:(\\?["']?\s{0,40}(?:=>|[:=])\s{0,40}|(?<=password) )(\\?["'`])(.{1,2000}?)\3|(=|: (?=[^\s,;]*\d))([^\s&;,"'`\\]+))/gi;
/** Patterns for a name and an unquoted value in a settings file. None may match source code. */
const inSettings = [
  // A line of an INI, properties or YAML file.
  /^([ \t]*([\w.-]{1,60})(?:[ \t]+=[ \t]*|=[ \t]+))(?!await |new )([^\s"'`(][^\n(]{0,500}?)(?<![,;{])$/gm,
  /^([ \t]*([\w.-]{1,60})[ \t]*:[ \t]+)([^\s"'`.,;({[]{1,500})$/gm,
  /(?<![\w.-]|(?:const|let|var) )(([\w.-]{1,60})[ \t]{1,40}=[ \t]{1,40})(?!await |new )([^\s&;,"'`\\([]+)(?![^\s&;,"'`\\])/g,
  // An option, an XML element, and a line of .netrc.
  /(?<!\S)(--([\w.-]{1,60}) )([^\s"'`-][^\s"'`]*)/g,
  /(<([\w.-]{1,60})>)([^<\n]{1,500})(?=<\/)/g,
  /(?<=\blogin \S{1,200}\s{1,40}|^\s{0,40})((password) )(\S+)(?=\s*$|\s+(?:machine|account) )/gm,
];
/** A line of .pgpass. */
const inPgpass = /(?<=^[\w.*-]{1,200}:(?:\d{4,5}|\*):[\w*-]{1,63}:[\w*@.-]{1,63}:)\S+$/gm;
/** A login without a scheme: `user:password@tcp(db)/shop`, `…@/shop` or `…@db:5432`. */
const inLogin =
  /(?<=\w:)(?!\/\/)(?:[^\s"'`]{1,200}(?=@(?:tcp[46]?|unix)\()|[^\s"'`:/@]{1,200}(?=@(?:\/\w|[\w.-]+:\d{2,5}\b)))/g;
/** A field as Go prints it: `{User:app Password:two words}` or `map[Authorization:[Token x]]`. */
const inStruct = new RegExp(
  String.raw`(?<=[{[ ,])([\w.-]{0,40}(?:${hint.source})[\w.-]{0,40}):` +
    String.raw`(?<=(?:\{|map\[)[^"'\n]{1,1000})(?!&?\{|map\[|\[?\]|\[redacted\])(\[?)` +
    String.raw`([^\s"'}].{0,500}?)(?=[ ,]+[\w.-]+:|[}\]]+(?:[\s,.:;"'\\)]|$))`,
  'gi',
);
/** The scheme of an authorization header, then a token or a list of parameters. */
const inHeader = new RegExp(
  String.raw`(authorization(?:: ?|=)([a-z][\w-]{1,30}) )` +
    String.raw`((?:\w+=(?:\\?"[^"]*"|[^\s,"=]+)(?:, ?(?=\w+=))?)+|[\w.~+/=:-]+)`,
  'gi',
);
const knownScheme =
  /token|key|hmac|^(basic|bearer|bot|digest|dpop|hawk|jwt|negotiate|ntlm|oauth)$/i;
const isProse = /^(is|was|has|not|expired|invalid|missing|required)\b[.:]?$/i;
const isSwitch = /^(true|false|null|<nil>|undefined|none|\d{1,5}|\$\{.*|\[redacted\].*)$/i;

/** A value of which a text has this much, up to where the text was truncated, is removed. */
const leastPrefix = 8;
/** Others are still removed by their name, place or look. */
const mostKnown = 500;

export class Redactor {
  /** What `learn` was given. */
  readonly secrets = new Set<string>();
  /** By their first six characters. */
  readonly #known = new Map<string, Set<string>>();
  readonly #publicText: string;
  #starts: RegExp | null = null;

  /** A value that occurs in `publicText`, such as a machine's name, is only removed by its place. */
  constructor(publicText: string) {
    this.#publicText = publicText;
  }

  /** A short or plain word is not learned, because it may have other meanings. */
  learn(secret: string): void {
    const isDistinct = secret.length >= 12 || (secret.length >= 6 && /[^a-z]/.test(secret));
    if (!isDistinct || this.secrets.has(secret) || this.secrets.size >= mostKnown) return;
    if (this.#publicText.includes(secret)) return;
    this.secrets.add(secret);
    const wellFormed = Buffer.from(secret).toString();
    const forms = [secret, JSON.stringify(secret).slice(1, -1), encodeURIComponent(wellFormed)];
    for (const form of [...forms, Buffer.from(secret).toString('base64').replace(/=+$/, '')]) {
      const start = form.slice(0, 6);
      if (!this.#known.has(start)) this.#starts = null;
      this.#known.set(start, (this.#known.get(start) ?? new Set<string>()).add(form));
    }
  }

  /** A copy of plain data without credentials. It learns those that it recognises. */
  data<T>(value: T, name = ''): T {
    if (typeof value === 'string') return this.#field(name, value) as T;
    if (Array.isArray(value)) return value.map((one) => this.data(one, name)) as T;
    if (typeof value !== 'object' || value === null) return value;
    if (![Object.prototype, null].includes(Object.getPrototypeOf(value))) return value;
    return Object.fromEntries(
      Object.entries(value as object).map(([key, one]) => [key, this.data(one, key)]),
    ) as T;
  }

  text(text: string): string {
    if (text.length < 6) return text;
    const hide = (secret: string): string => {
      if (isSwitch.test(secret)) return secret;
      this.learn(secret);
      return redacted;
    };
    return this.#withoutKnown(replaceSecrets(text, hide));
  }

  #field(name: string, value: string): string {
    if (value === '' || isSwitch.test(value) || !isSecretField(name)) return this.text(value);
    this.text(value);
    this.learn(value);
    // Such as the token after its scheme, or the value of each cookie.
    for (const [part] of value.matchAll(/(?<=^\w+ |=)[^\s;]{12,}/g)) this.learn(part);
    return redacted;
  }

  #withoutKnown(text: string): string {
    if (this.#known.size === 0) return text;
    const escaped = (start: string): string => start.replace(/[^\w]/g, '\\$&');
    this.#starts ??= new RegExp(`(?=(${[...this.#known.keys()].map(escaped).join('|')}))`, 'g');
    let [result, done] = ['', 0];
    for (const { 1: start, index } of text.matchAll(this.#starts)) {
      const lengths = [...this.#known.get(start!)!].map((secret) => lengthAt(text, index, secret));
      const length = index < done ? 0 : Math.max(...lengths);
      if (length > 0)
        [result, done] = [result + text.slice(done, index) + redacted, index + length];
    }
    return result + text.slice(done);
  }
}

/** The recogniser that reports and written scenarios share. `hide` may get its results again. */
export function replaceSecrets(text: string, hide: (secret: string) => string): string {
  let rest = text.replace(knownLook, hide).replace(inUrl, hide).replace(inPgpass, hide);
  if (rest.includes('@')) rest = rest.replace(inLogin, hide);
  return hint.test(rest) ? withoutNamed(withoutUnquoted(rest, hide), hide) : rest;
}

/** Settings, headers and struct fields, whose values have no quotes and may have spaces. */
function withoutUnquoted(text: string, hide: (secret: string) => string): string {
  const inSetting = (all: string, before: string, name: string, value: string): string =>
    isSecretField(name) && !isProse.test(value) ? before + hide(value) : all;
  return inSettings
    .reduce((rest, pattern) => rest.replace(pattern, inSetting), text)
    .replace(inHeader, (all, before: string, scheme: string, value: string) => {
      const isSecret = knownScheme.test(scheme)
        ? !isProse.test(value)
        : /^(?=.*\d).{12}/.test(value);
      return isSecret ? before + hide(value) : all;
    })
    .replace(inStruct, (all, name: string, bracket: string, value: string) =>
      isSecretField(name) && !value.includes(redacted.slice(0, -1))
        ? `${name}:${bracket}${hide(value)}`
        : all,
    );
}

/** A value under a harmless name may hold further pairs, as a URL or JSON text does. */
function withoutNamed(text: string, hide: (secret: string) => string, depth = 0): string {
  return text.replace(named, (all, name, before, quote = '', quoted, sign, bare) => {
    const value: string = quoted ?? bare;
    if (!isSecretField(name) && depth === 3) return all;
    const rest = isSecretField(name) ? hide(value) : withoutNamed(value, hide, depth + 1);
    return `${name}${before ?? sign}${quote}${rest}${quote}`;
  });
}

/** How much of the secret the text has at `at`; 0 unless that is all of it, or all that is left. */
function lengthAt(text: string, at: number, secret: string): number {
  let length = 0;
  while (length < secret.length && text[at + length] === secret[length]) length++;
  const isTruncated = length >= leastPrefix && (text[at + length] ?? '…') === '…';
  return length === secret.length || isTruncated ? length : 0;
}
