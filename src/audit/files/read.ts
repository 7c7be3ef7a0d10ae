/** Reads configuration files and `--set` flags. */
import { yamlLeaves } from '../../formats/yaml-leaves.ts';
import { isCompose } from '../../kafka/config-files/compose.ts';
import { settingsIn } from '../../kafka/config-files/file.ts';
import {
  isComment,
  linesOf,
  looksLikeSetting,
  parseSetting,
} from '../../kafka/config-files/lines.ts';
import { type FileSetting, logicalLine } from '../../kafka/config-files/properties.ts';
import { printable } from '../../report/printable.ts';
import { UsageError } from '../../sweep/exit.ts';
import { mebibyte, readTextFile } from '../../sweep/files/text-file.ts';
import type { Entry, Input } from './entry.ts';
import { isOfSpring, withSpringSettings } from './spring.ts';
import { parseTopicLine } from './topic-description.ts';

const mostBytes = 8 * mebibyte;

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file: check the path',
  EISDIR: 'it is a directory: list its files',
  EACCES: 'it cannot be read: check its permissions',
};

/** Throws a UsageError. */
export const readInput = (path: string): Input => parseInput(path, readSettingsFile(path));

/** Throws a UsageError. */
export function readSettingsFile(path: string): string {
  try {
    return readTextFile(path, mostBytes);
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException;
    throw new UsageError(printable(`${path}: ${reasons[code] ?? message}`));
  }
}

export function parseInput(path: string, text: string): Input {
  const lines = linesOf(text);
  const sourceOf = (line: number): string => `${printable(path)}:${line}`;
  const reject = (line: number, problem: string): never => {
    throw new UsageError(`${sourceOf(line)}: ${problem}`);
  };
  const strimzi = lines.findIndex((line) => /^[^#]*apiVersion\W+kafka\.strimzi\.io/.test(line));
  if (strimzi >= 0)
    reject(
      strimzi + 1,
      'Strimzi resources are not read: give spec.kafka.config as server.properties, the number ' +
        'of brokers with --set brokers=N, and the output of kafka-topics --describe',
    );
  const isYaml = /\.ya?ml$/i.test(path) || lines.some((line) => /^spring[\w.]*:\s*$/.test(line));
  const documents = isYaml && !isCompose(lines) ? yamlLeaves(lines.join('\n'), reject) : [];
  const leaves = documents.flatMap((document, part) =>
    document.map((leaf) => ({ ...leaf, name: leaf.key, source: sourceOf(leaf.line), part })),
  );
  if (leaves.some(isOfSpring)) return { path, entries: withSpringSettings(leaves) };
  // Spring separates the documents of a properties file with a comment.
  let document = 0;
  const documentOf = lines.map((line) => (/^[#!]---\s*$/.test(line) ? ++document : document));
  const settings = settingsIn(lines, reject);
  const entries = withSpringSettings(
    settings.flatMap(({ name, value, line, variable, service }): Entry[] => {
      const source = sourceOf(line);
      const [key, part] = [variable ?? name, service ?? documentOf[line - 1]!];
      return (
        parseTopicLine(lines[line - 1]!.trim(), source) ?? [{ name, value, source, key, part }]
      );
    }),
  );
  if (!entries.some(({ name }) => looksLikeSetting(name)))
    throw new UsageError(
      `${printable(path)}: no settings found: give a properties file, a file of KAFKA_* ` +
        'variables, a Spring Boot application.yml, or the output of kafka-topics --describe',
    );
  const nested = leaves.filter(({ key, isNested }) => isNested && !/\.KAFKA_\w+$/.test(key));
  return { path, entries, nested, rest: restOf(lines, settings, sourceOf) };
}

function restOf(
  lines: readonly string[],
  settings: readonly FileSetting[],
  sourceOf: (line: number) => string,
): Entry[] {
  const byLine = Map.groupBy(settings, ({ line }) => line);
  const rest: Entry[] = [];
  for (let at = 0; at < lines.length; at++) {
    if (isComment(lines[at]!)) continue;
    const { text, length } = logicalLine(lines, at);
    const own = Array.from({ length }, (_, next) => byLine.get(at + next + 1) ?? []).flat();
    const value = own.reduce(
      (left, { name, variable, value }) => left.replace(variable ?? name, '').replace(value, ''),
      text.replace(/\s#.*/, ''),
    );
    if (!text.startsWith('Topic:')) rest.push({ name: '', value, source: sourceOf(at + 1) });
    at += length - 1;
  }
  return rest;
}

/** `flags` are the values of `--set`. Throws a UsageError. */
export function parseSets(flags: readonly string[]): Input {
  const entries = flags.map((flag, index): Entry => {
    const { name, value } = parseSetting([flag], 0);
    if (flag.includes('=') && looksLikeSetting(name)) return { name, value, source: '--set' };
    throw new UsageError(`--set number ${index + 1}: expected name=value, such as acks=all`);
  });
  return { path: null, entries };
}
