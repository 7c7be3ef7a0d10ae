/** Variables from dotenv files. The runtimes' own `parseEnv` functions disagree on edge cases. */
import { absolutePath, isFile, readText } from '../loader/package-files.ts';

const assignment =
  /^[ \t]*(?:export[ \t]+)?([\w.-]+)[ \t]*=[ \t]*(?:"((?:\\[\s\S]|[^"\\])*)"|'([^']*)'|`([^`]*)`|([^#\n]*))/gm;

/** Names and values in the order of the text. References to variables are not expanded. */
export function assignmentsIn(text: string): [name: string, value: string][] {
  return [...text.matchAll(assignment)].map(
    ([, name = '', double, single, backtick, bare = '']) => {
      const unescaped = double?.replaceAll('\\n', '\n').replaceAll('\\r', '\r');
      return [name, unescaped ?? single ?? backtick ?? bare.trim()];
    },
  );
}

/** A later file overrides an earlier one. Throws if a file is missing. */
export function readEnvFiles(files: readonly (string | URL)[]): Record<string, string> {
  return Object.fromEntries(
    files.map(absolutePath).flatMap((path) => {
      if (isFile(path)) return assignmentsIn(readText(path));
      throw new Error(`envFiles: ${path} is not a file. Create it, or remove it from the list.`);
    }),
  );
}
