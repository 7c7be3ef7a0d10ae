/** The settings in a file. Its content shows its format; its name does not matter. */
import { composeSettings, isCompose } from './compose.ts';
import { dockerfileSettings, isDockerfile } from './dockerfile.ts';
import { parseCommand } from './environment.ts';
import { isComment, parseSetting } from './lines.ts';
import type { FileSetting, Reject } from './properties.ts';

/** Read as properties, these would lose their settings without an error. */
const unsupported: readonly (readonly [RegExp, string])[] = [
  [/\0/, 'the file is not UTF-8 text: save it as UTF-8'],
  [
    /^\s*(\w+\.)?Kafka(Server|Client)\s*(\{|$)/,
    'JAAS files are not read: use listener.name.<name>.plain.sasl.jaas.config or ordeal.users',
  ],
  [
    /^\s*-\s+\{?\s*name:\s*["']?KAFKA_/,
    'Kubernetes manifests are not read: give the output of env in the container',
  ],
];

export function settingsIn(lines: readonly string[], reject: Reject): FileSetting[] {
  if (isDockerfile(lines)) return dockerfileSettings(lines, reject);
  if (isCompose(lines)) return composeSettings(lines, reject);
  const settings: FileSetting[] = [];
  for (let at = 0; at < lines.length;) {
    const line = at + 1;
    if (isComment(lines[at]!)) {
      at++;
      continue;
    }
    for (const [pattern, problem] of unsupported)
      if (pattern.test(lines[at]!)) reject(line, problem);
    const parsed = parseCommand(lines, at) ?? [parseSetting(lines, at)];
    at += parsed[0]!.length;
    if (!Number.isFinite(at)) reject(line, 'a quoted value never ends: add the closing quote');
    for (const { length: _, ...setting } of parsed) settings.push({ ...setting, line });
  }
  return settings;
}
