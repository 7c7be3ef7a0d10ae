/** Splits a text into its JSON values, and finds the line of a syntax error. */

import jsonc from 'jsonc-parser';

/** Encoding and comparing a value recurse, and the stack ends elsewhere in each runtime. */
const mostDepth = 200;

export interface JsonValue {
  /** Starts at 1. */
  readonly line: number;
  /** It has as many lines as in the text. */
  json: string;
  /** Where the objects and arrays directly inside it begin. */
  readonly innerLines: number[];
  tooDeepLine?: number;
}

/** A value ends with the line that closes its brackets. Lines that match `skipped` count as empty. */
export function valuesIn(text: string, skipped: RegExp): JsonValue[] {
  const values: JsonValue[] = [];
  let depth = 0;
  for (const [index, whole] of text.split(/\r\n|\r|\n/).entries()) {
    const [line, json] = [index + 1, skipped.test(whole.trim()) ? '' : whole.trim()];
    if (depth > 0) values.at(-1)!.json += `\n${json}`;
    else if (json !== '') values.push({ line, json, innerLines: [] });
    for (const [token] of json.matchAll(/"[^"\\]*(?:\\.[^"\\]*)*"|[[\]{}]/g)) {
      if (token === ']' || token === '}') depth--;
      else if (token[0] === '"') continue;
      else if (++depth === 2) values.at(-1)!.innerLines.push(line);
      else if (depth > mostDepth) values.at(-1)!.tooDeepLine ??= line;
    }
  }
  return values;
}

export interface JsonProblem {
  readonly line: number;
  readonly problem: string;
  readonly isSyntax: boolean;
}

/** Null for a valid value. The wording is the same in every runtime, and quotes no content. */
export function problemIn({ line, json, tooDeepLine }: JsonValue): JsonProblem | null {
  if (tooDeepLine === undefined && isJson(json)) return null;
  // In JSON Lines, a line that lacks a bracket has taken in the lines after it.
  const [first = '', second = ''] = json.split(/\n+/, 2);
  if (first.length > 1 && /^[{[]/.test(second) && isJson(second) && !/^\[.*,$/.test(first))
    return { line, problem: 'invalid JSON: the line is incomplete', isSyntax: true };
  if (tooDeepLine !== undefined) {
    const problem = `it is nested deeper than the limit of ${mostDepth} levels`;
    return { line: tooDeepLine, problem, isSyntax: false };
  }
  const errors: jsonc.ParseError[] = [];
  jsonc.parse(json, errors, { disallowComments: true });
  const [error] = errors;
  const code = error ? jsonc.printParseErrorCode(error.error) : 'UnexpectedCharacter';
  const before = json.slice(0, error?.offset ?? 0);
  // What is missing belongs after the last token, which may be on an earlier line.
  const isAfterLast = /^(Comma|Close\w+|Value|PropertyName)Expected$/.test(code);
  const lines = (isAfterLast ? before.trimEnd() : before).split('\n').length;
  const words = code.replace(/\B[A-Z]/g, ' $&').toLowerCase();
  return { line: line + lines - 1, problem: `invalid JSON: ${words}`, isSyntax: true };
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
