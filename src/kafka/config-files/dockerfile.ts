/** The variables that the `ENV` instructions of a Dockerfile give its last stage. */
import { settingName, unquote, wordsOf } from './environment.ts';
import type { FileSetting, Reject } from './properties.ts';

export const isDockerfile = (lines: readonly string[]): boolean =>
  /^\s*(FROM|ARG)\s+[^\s=:]/i.test(lines.find((line) => !isBlank(line)) ?? '');

const isBlank = (line: string): boolean => /^\s*(#|$)/.test(line);

/** A reference that the file does not resolve is kept, as `${NAME}`. */
export function dockerfileSettings(lines: readonly string[], reject: Reject): FileSetting[] {
  const stages = new Map<string, FileSetting[]>();
  const args = new Map<string, string>();
  let env: FileSetting[] = [];
  const expand = (reference: string): string => {
    const [, name = '', fallback] =
      /^\$\{?(\w+)(?::?-(.*))?\}?$/.exec(reference.replace(/\}$/, '')) ?? [];
    const value = env.findLast(({ variable }) => variable === name)?.value ?? args.get(name);
    return (value || fallback) ?? value ?? reference.replace(/^\$(\w+)$/, '$${$1}');
  };
  for (const { line, text } of instructionsOf(lines)) {
    const [first = '', ...words] = wordsOf(text);
    const keyword = first.toUpperCase();
    if (keyword === 'FROM') {
      const [base = '', , alias] = words.filter((word) => !word.startsWith('--'));
      env = [...(stages.get(unquote(base, expand).toLowerCase()) ?? [])];
      if (alias !== undefined) stages.set(alias.toLowerCase(), env);
    }
    if (keyword !== 'ENV' && keyword !== 'ARG') continue;
    // The old form, `ENV name value`, sets one variable to the rest of the line.
    const isOld = keyword === 'ENV' && !words[0]?.includes('=');
    const pairs = isOld ? [`${words[0]}=${words.slice(1).join(' ')}`] : words;
    const settings = pairs.flatMap((pair): FileSetting[] => {
      const [variable = '', value] = unquote(pair, expand).split(/=(.*)/s);
      if (value !== undefined)
        return [{ name: settingName(variable), variable, value: value.trim(), line }];
      return keyword === 'ARG'
        ? []
        : reject(line, 'expected ENV name=value: quote a value with spaces');
    });
    if (keyword === 'ENV') env.push(...settings);
    else for (const { variable, value } of settings) args.set(variable!, value);
  }
  return env;
}

/** Joins continuation lines. Comments and empty lines may stand between them. */
function instructionsOf(lines: readonly string[]): { line: number; text: string }[] {
  const isBacktick = lines.slice(0, 3).some((line) => /^#\s*escape\s*=\s*`/i.test(line));
  const continuation = isBacktick ? /`[ \t]*$/ : /\\[ \t]*$/;
  const instructions: { line: number; text: string }[] = [];
  let continues = false;
  let hereDocumentEnd: string | undefined;
  for (const [at, line] of lines.entries()) {
    if (hereDocumentEnd !== undefined) {
      if (line.trim() === hereDocumentEnd) hereDocumentEnd = undefined;
    } else if (!isBlank(line)) {
      if (!continues) instructions.push({ line: at + 1, text: '' });
      const last = instructions.at(-1)!;
      last.text += line.replace(continuation, '');
      continues = continuation.test(line);
      if (!continues)
        hereDocumentEnd = /^\s*(?:RUN|COPY|ADD)\b.*\s<<-?["']?([a-z]\w*)/i.exec(last.text)?.[1];
    }
  }
  return instructions;
}
