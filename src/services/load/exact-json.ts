/** JSON whose numbers keep their digits. `JSON.parse` rounds a 64-bit id, and turns 1.10 into 1.1. */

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
    return JSON.rawJSON(this.text);
  }
}

const isAltered = (text: string): boolean =>
  String(Number(text)) !== text || Math.abs(Number(text)) > Number.MAX_SAFE_INTEGER;

/** Like `JSON.parse`, with a `Digits` for each number that `keeps` selects. */
export function parseExact(json: string, keeps: (text: string) => boolean = isAltered): unknown {
  // A reviver is slower, and recurses once for each level of nesting.
  if (!json.match(/-?\d[\d.e+-]*/gi)?.some((text) => keeps(text))) return JSON.parse(json);
  return JSON.parse(json, (_, value, { source = '' }) =>
    typeof value === 'number' && keeps(source) ? new Digits(source) : value,
  );
}
