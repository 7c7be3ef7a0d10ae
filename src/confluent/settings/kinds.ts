/** The types of librdkafka's settings. Each parses text, and fails in librdkafka's words. */

export type Value = string | number | boolean;

export interface Setting<T extends Value = Value> {
  readonly initial: T;
  /** Words that stand for a number. */
  readonly names?: Readonly<Record<string, number>>;
  /** The only accepted texts. */
  readonly allowed?: readonly string[];
  parse(given: string, name: string): T;
}

export const int32 = 2_147_483_647;

const invalid = (name: string, given?: string): Error =>
  new Error(
    `Invalid value ${given === undefined ? '' : `"${given}" `}for configuration property "${name}"`,
  );

export function outsideRange(name: string, value: string, least: number, most: number): Error {
  const range = `is outside allowed range ${least}..${most}`;
  return new Error(`Configuration property "${name}" value ${value} ${range}\n`);
}

function numeric(read: (given: string) => number, show: (value: number) => string) {
  return (initial: number, least: number, most: number): Setting<number> => ({
    initial,
    parse(given, name) {
      const value = this.names?.[given.toLowerCase()] ?? read(given);
      if (typeof value !== 'number' || Number.isNaN(value)) throw invalid(name);
      if (value < least || value > most) throw outsideRange(name, show(value), least, most);
      return value;
    },
  });
}

export const integer = numeric((given) => Number.parseInt(given, 10), String);

/** Large values are shown as C's `%g` shows them. */
export const float = numeric(Number.parseFloat, (value) =>
  value < 1e6 ? String(value) : value.toExponential().replace(/\+(\d)$/, '+0$1'),
);

export const flag = (initial: boolean): Setting<boolean> => ({
  initial,
  parse(given, name) {
    if (/^(true|t|1)$/i.test(given)) return true;
    if (/^(false|f|0)$/i.test(given)) return false;
    throw new Error(`Expected bool value for "${name}": true or false`);
  },
});

export const text = (initial = ''): Setting<string> => ({
  initial,
  parse(given, name) {
    if (this.allowed?.includes(given) === false)
      throw new Error(`${invalid(name).message}: ${given}`);
    return given.trimStart();
  },
});

/** The first choice is the default. */
export const oneOf = <const T extends string>(...choices: T[]): Setting<T> => ({
  initial: choices[0]!,
  parse(given, name) {
    const choice = choices.find((one) => one === given.trim().toLowerCase());
    if (choice === undefined) throw invalid(name, given);
    return choice;
  },
});

/** A comma-separated list of the words in `choices`. */
export const someOf = (choices: string): Setting<string> => ({
  initial: '',
  parse(given, name) {
    const words = given.split(',').map((word) => word.trim().replace(/^[+-]/, ''));
    const wrong = words.find((word) => word && !choices.split(' ').includes(word.toLowerCase()));
    if (wrong !== undefined) throw invalid(name, wrong);
    return given;
  },
});
