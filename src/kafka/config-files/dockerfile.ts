/** The variables that the `ENV` instructions of a Dockerfile give its last stage. */
import { readDockerfile } from '../../formats/dockerfile.ts';
import { settingName } from './environment.ts';
import type { FileSetting, Reject } from './properties.ts';

export const isDockerfile = (lines: readonly string[]): boolean =>
  /^\s*(FROM|ARG)\s+[^\s=:]/i.test(lines.find((line) => !isBlank(line)) ?? '');

const isBlank = (line: string): boolean => /^\s*(#|$)/.test(line);

/** A reference that the file does not resolve is kept, as `${NAME}`. */
export function dockerfileSettings(lines: readonly string[], reject: Reject): FileSetting[] {
  const { env, lines: lineOf } = readDockerfile(lines.join('\n'), {
    unset: (name) => `\${${name}}`,
    onMalformed: (line) => reject(line, 'expected ENV name=value: quote a value with spaces'),
  });
  return Object.entries(env).map(([variable, value]) => ({
    name: settingName(variable),
    variable,
    value: value.trim(),
    line: lineOf[variable]!,
  }));
}
