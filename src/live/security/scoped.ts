/** Reads settings that a listener can override with the prefix `listener.name.<name>.`. */
import type { GivenSettings, SettingError } from '../settings/given.ts';

export type Source = Pick<GivenSettings, 'text' | 'error'>;

export class Scoped implements Source {
  readonly listener: string;
  readonly #given: GivenSettings;
  readonly #prefixes: readonly string[];

  constructor(given: GivenSettings, listener: string, mechanism?: string) {
    this.listener = listener;
    this.#given = given;
    const prefix = `listener.name.${listener.toLowerCase()}.`;
    this.#prefixes = [...(mechanism ? [`${prefix}${mechanism.toLowerCase()}.`] : []), prefix, ''];
  }

  /** Adds the prefix `listener.name.<name>.<mechanism>.`. */
  of(mechanism: string): Scoped {
    return new Scoped(this.#given, this.listener, mechanism);
  }

  /** The most specific name that is set. */
  nameOf(name: string): string {
    const names = this.#prefixes.map((prefix) => prefix + name);
    return names.filter((one) => this.#given.text(one) !== undefined)[0] ?? name;
  }

  /** The setting's name for this listener alone. */
  ownName(name: string): string {
    return this.#prefixes.at(-2)! + name;
  }

  /** Whether a setting whose name matches is given, for any listener. */
  isAnyGiven(pattern: RegExp): boolean {
    return this.#given.names.some((name) => pattern.test(name));
  }

  /** Throws a SettingError if the setting names a Java class other than one of Kafka's `known`. */
  checkClass(name: string, ...known: readonly string[]): void {
    const text = this.text(name);
    if (text === undefined) return;
    if (text.startsWith('org.apache.kafka.') && known.includes(text.split('.').at(-1)!)) return;
    throw this.error(name, 'Java classes are not loaded, so its checks would not run: remove it');
  }

  text(name: string): string | undefined {
    return this.#given.text(this.nameOf(name));
  }

  error(name: string, problem: string): SettingError {
    return this.#given.error(this.nameOf(name), problem);
  }

  warn(name: string, warning: string): void {
    this.#given.warn(this.nameOf(name), warning);
  }
}

export const listOf = (source: Source, name: string): string[] | undefined =>
  source
    .text(name)
    ?.split(',')
    .map((entry) => entry.trim())
    .filter((entry) => entry !== '');

export function numberOf(
  source: Source,
  name: string,
  least: number,
  most: number,
): number | undefined {
  const text = source.text(name);
  if (text === undefined) return undefined;
  if (/^\d+$/.test(text) && Number(text) >= least && Number(text) <= most) return Number(text);
  throw source.error(name, `expected a whole number from ${least} to ${most}`);
}

export function flagOf(source: Source, name: string): boolean {
  const text = source.text(name)?.toLowerCase() ?? 'false';
  if (text !== 'true' && text !== 'false') throw source.error(name, 'expected true or false');
  return text === 'true';
}
