/** Variables from dotenv files. The runtimes' own `parseEnv` functions disagree on edge cases. */
import { absolutePath, isFile, readBytes } from '../loader/package-files.ts';
import { checkEncoding, decodeText } from '../loader/text-encoding.ts';

const assignment =
  /^[ \t]*(?:export[ \t]+)?([\w.-]+)(?:[ \t]*=|:[ \t])[ \t]*(?:"((?:\\[\s\S]|[^"\\])*)"|'([^']*)'|`([^`]*)`|([^#\n]*))/gm;

/** Names and values in the order of the text. References to variables are not expanded. */
export function assignmentsIn(text: string): [name: string, value: string][] {
  return [
    ...text
      .replace(/^\ufeff/, '')
      .replace(/\r\n?/g, '\n')
      .matchAll(assignment),
  ].map(([, name = '', double, single, backtick, bare = '']) => {
    const unescaped = double?.replaceAll('\\n', '\n').replaceAll('\\r', '\r');
    return [name, unescaped ?? single ?? backtick ?? bare.trim()];
  });
}

const nodeAssignment =
  /^[ \t]*(?:export +)?([^ \t\n#=][^\n=]*?)[ \t]*=[ \t]*(?:"([^"]*)"|'([^']*)'|`([^`]*)`|([^#\n]*))/gm;

/** Node's `util.parseEnv`. It has no escape but `\n`, and a byte order mark is part of a name. */
export function parseEnv(text: string): Record<string, string> {
  return Object.fromEntries(
    [...text.replaceAll('\r', '').matchAll(nodeAssignment)].map(
      ([, name, double, single, backtick, bare = '']) => [
        name,
        double?.replaceAll('\\n', '\n') ?? single ?? backtick ?? bare.trim(),
      ],
    ),
  );
}

/** A later file overrides an earlier one. Throws if a file is missing. */
export function readEnvFiles(files: readonly (string | URL)[]): Record<string, string> {
  return Object.fromEntries(
    files.map(absolutePath).flatMap((path) => {
      if (!isFile(path))
        throw new Error(`envFiles: ${path} is not a file. Create it, or remove it from the list.`);
      const variables = assignmentsIn(decodeText(readBytes(path)));
      for (const [name, value] of variables) checkEncoding(value, `envFiles: ${name} in ${path}`);
      return variables;
    }),
  );
}
