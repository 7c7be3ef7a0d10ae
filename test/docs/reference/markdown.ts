/** Building blocks of the generated tables. */

export const code = (text: string): string => `\`${text}\``;

export const codeList = (names: readonly string[]): string => names.map(code).join(', ');

/** Escapes what would end a table cell or begin an HTML tag. */
const cell = (text: string): string =>
  text
    .replaceAll(/\s+/g, ' ')
    .replaceAll('|', '\\|')
    .split('`')
    .map((part, index) => (index % 2 === 0 ? part.replaceAll('<', '&lt;') : part))
    .join('`');

export function table(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string => `| ${cells.map(cell).join(' | ')} |`;
  return [line(header), `|${'---|'.repeat(header.length)}`, ...rows.map(line)].join('\n');
}

/** A table of names and their descriptions. */
export const glossary = (kind: string, rows: readonly (readonly [string, string])[]): string =>
  table(
    [kind, 'description'],
    rows.map(([name, description]) => [code(name), description]),
  );

/** The generated parts of a page, by the names in their markers. */
export type Parts = Readonly<Record<string, string>>;

/** A marker at the end of a line opens a block. Any other opens a part of a sentence. */
const marked = /<!-- generated: ([\w-]+) -->(\n?)[\s\S]*?<!-- \/generated -->/g;

export const markersIn = (page: string): string[] =>
  [...page.matchAll(marked)].map(([, name]) => name!);

export const withParts = (page: string, parts: Parts): string =>
  page.replaceAll(marked, (_, name: string, newline: string) =>
    [`<!-- generated: ${name} -->`, parts[name], '<!-- /generated -->'].join(newline.repeat(2)),
  );
