/** JSON as people edit it: with a byte order mark, any line ending, comments, trailing commas. */
import jsonc, { type JSONPath, type JSONVisitor, type Node } from 'jsonc-parser';

const options = { allowTrailingComma: true };

const causes: Readonly<Record<string, string>> = {
  InvalidSymbol: 'unexpected text; names and strings need straight double quotes',
  InvalidNumberFormat: 'invalid number',
  PropertyNameExpected: 'expected a field name in double quotes',
  ValueExpected: 'expected a value',
  ColonExpected: 'expected a colon',
  CommaExpected: 'a comma is missing before this',
  CloseBraceExpected: 'a closing } is missing',
  CloseBracketExpected: 'a closing ] is missing',
  EndOfFileExpected: 'unexpected text after the end of the JSON',
  UnexpectedEndOfComment: 'a comment is not closed',
  UnexpectedEndOfString: 'a string is not closed',
  UnexpectedEndOfNumber: 'incomplete number',
};

/** The parser recurses, and no file of ours nests nearly this deep. */
const mostDepth = 64;

const withoutMark = (text: string): string => text.replace(/^\ufeff/, '');

/** Throws a SyntaxError that names the line, the column and the cause. */
export function parseEditedJson(given: string): unknown {
  const text = withoutMark(given);
  if (text.trim() === '') throw new SyntaxError('the file is empty');
  const fail = (offset: number, line: number, column: number, cause: string): never => {
    const found = JSON.stringify(text.slice(offset, offset + 30).split(/[\r\n]/)[0]);
    const place = offset >= text.length ? 'at the end of the file' : `at ${found}`;
    throw new SyntaxError(`line ${line + 1}, column ${column + 1}, ${place}: ${cause}`);
  };
  const open: Set<string>[] = [];
  const begin = (offset: number, _: number, line: number, column: number): void => {
    if (open.push(new Set()) > mostDepth) fail(offset, line, column, 'nested too deeply');
  };
  const end = (): void => void open.pop();
  const visitor: JSONVisitor = {
    onObjectBegin: begin,
    onArrayBegin: begin,
    onObjectEnd: end,
    onArrayEnd: end,
    onObjectProperty(name, offset, _, line, column) {
      const names = open.at(-1)!;
      if (names.has(name)) fail(offset, line, column, 'this field is given twice; remove one');
      if (name === '__proto__') fail(offset, line, column, 'this name is not allowed');
      names.add(name);
    },
    onError(code, offset, _, line, column) {
      const cause = causes[jsonc.printParseErrorCode(code)] ?? 'invalid character in a string';
      fail(offset, line, column, cause);
    },
  };
  jsonc.visit(text, visitor, options);
  return jsonc.parse(text, [], options);
}

/**
 * Returns a function that gives ` (line 12)` for a field of valid `text`, or for the closest
 * enclosing field that exists. It gives nothing for a text of one line.
 */
export function fieldLocator(given: string): (path: readonly PropertyKey[]) => string {
  const text = withoutMark(given);
  let root: Node | undefined;
  return (path) => {
    if (!/[\r\n]/.test(text.trim())) return '';
    root ??= jsonc.parseTree(text, [], options)!;
    for (let length = path.length; length > 0; length--) {
      const node = jsonc.findNodeAtLocation(root, path.slice(0, length) as JSONPath);
      if (node) return ` (line ${text.slice(0, node.offset).split(/\r\n?|\n/).length})`;
    }
    return '';
  };
}
