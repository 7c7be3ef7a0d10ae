/** JSON whose numbers keep their digits. `JSON.parse` rounds a 64-bit id, and turns 1.10 into 1.1. */

const mark = '\0digits';
const marked = /\{"\\u0000digits":"([^"]+)"\}/g;
const token = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.e+-]*/gi;

/** A number that JavaScript would print differently, or an integer that it may have rounded. */
export class Digits {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }

  toString(): string {
    return this.text;
  }

  toJSON(): unknown {
    return { [mark]: this.text };
  }
}

const isAltered = (text: string): boolean =>
  String(Number(text)) !== text || Math.abs(Number(text)) > Number.MAX_SAFE_INTEGER;

/** Like `JSON.parse`, with a `Digits` for each number that `keeps` selects. */
export function parseExact(json: string, keeps: (text: string) => boolean = isAltered): unknown {
  const plain: unknown = JSON.parse(json);
  const replaced = json.replace(token, (text) =>
    text[0] !== '"' && keeps(text) ? JSON.stringify(new Digits(text)) : text,
  );
  if (replaced === json) return plain;
  return JSON.parse(replaced, (_, one) =>
    one?.[mark] === undefined ? one : new Digits(one[mark]),
  );
}

export const stringifyExact = (value: unknown): string =>
  JSON.stringify(value)?.replace(marked, '$1');
