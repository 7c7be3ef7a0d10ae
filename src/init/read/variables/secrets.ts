/** Replaces the secrets in a project's files by placeholders. */
import { isSecretName, knownLook } from '../../../services/secret-names.ts';

const looksRandom = (word: string): boolean => (word.match(/\d[a-z]/gi) ?? []).length >= 3;

export class Secrets {
  readonly #placeholders = new Map<string, string>();

  /** `value` without secrets. Equal secrets get equal placeholders. */
  hide(name: string, value: string): string {
    const isSwitch =
      /^(|true|false|yes|no|none|on|off|(dis|en)abled|required|optional|\d{1,2})$/i.test(value);
    if (isSecretName(name) && !isSwitch) return this.placeholder(value);
    return value
      .replace(
        /(:\/\/[^\s:/]*:)((?:(?!:\/\/)\S)+)@/g,
        (_, start, secret) => `${start}${this.placeholder(secret)}@`,
      )
      .replace(/(?<=https?:\/\/)[^\s:/@]+(?=@)/g, (secret) => this.placeholder(secret))
      .replace(/\b([\w.-]{1,60})(=["']?|":\s*")([^\s&;"']+)/g, (all, key, sign, secret) =>
        isSecretName(key) ? key + sign + this.hide(key, secret) : all,
      )
      .replace(knownLook, (secret) => this.placeholder(secret))
      .replace(/[a-z\d+]{24,}={0,2}/gi, (word) =>
        looksRandom(word) ? this.placeholder(word) : word,
      );
  }

  hideAll(env: Readonly<Record<string, string>>): Record<string, string> {
    return Object.fromEntries(
      Object.entries(env).map(([name, value]) => [name, this.hide(name, value)]),
    );
  }

  /** Numbered, because a hash would let a weak secret be guessed. A hex key keeps its length. */
  placeholder(secret: string): string {
    if (/^(placeholder-)?0{16,}\d+$/.test(secret)) return secret;
    if (!this.#placeholders.has(secret)) {
      const number = String(this.#placeholders.size + 1);
      const isHex = /^[\da-f]{32,}$/i.test(secret);
      this.#placeholders.set(
        secret,
        isHex ? number.padStart(secret.length, '0') : `placeholder-${number.padStart(20, '0')}`,
      );
    }
    return this.#placeholders.get(secret)!;
  }
}
