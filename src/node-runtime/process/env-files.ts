/** Variables from dotenv files. The runtimes' own `parseEnv` functions disagree on edge cases. */
import { parse } from 'dotenv';
import { absolutePath, isFile, readBytes } from '../loader/package-files.ts';
import { checkEncoding, decodeText } from '../loader/text-encoding.ts';

/** References to variables are not expanded. The usual parser is quadratic in blank lines. */
export const parseDotenv = (text: string): Record<string, string> => parse(text, { fast: true });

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
      const variables = Object.entries(parseDotenv(decodeText(readBytes(path))));
      for (const [name, value] of variables) checkEncoding(value, `envFiles: ${name} in ${path}`);
      return variables;
    }),
  );
}
