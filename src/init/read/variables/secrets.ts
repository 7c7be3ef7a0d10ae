/** Replaces the secrets in a project's files by placeholders. */
import { replaceSecrets } from '../../../services/redact.ts';
import { isSecretName } from '../../../services/secret-names.ts';

const looksRandom = (word: string): boolean => (word.match(/\d[a-z]/gi) ?? []).length >= 3;

const isSwitch = /^(|true|false|yes|no|none|on|off|(dis|en)abled|required|optional|\d{1,2})$/i;

export class Secrets {
  readonly #placeholders = new Map<string, string>();

  /** `value` without secrets. Equal secrets get equal placeholders. */
  hide(name: string, value: string): string {
    if (isSecretName(name) && !isSwitch.test(value)) return this.placeholder(value);
    // A variable holds no ids of records, so these can only be keys.
    return this.hideIn(value)
      .replace(/(?<=[?&;]key=)[^\s&;"']+/gi, (key) => this.placeholder(key))
      .replace(/[a-z\d+]{24,}={0,2}/gi, (word) =>
        looksRandom(word) ? this.placeholder(word) : word,
      );
  }

  /** Replaces what a report would redact. */
  hideIn(text: string): string {
    return replaceSecrets(text, (secret) =>
      isSwitch.test(secret) ? secret : this.placeholder(secret),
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
