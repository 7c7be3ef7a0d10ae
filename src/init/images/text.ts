/** The source of the scenario that `init --images` has drafted. */

import { acceptLine } from '../../harness/run/accepted-gaps.ts';
import { printable } from '../../report/printable.ts';
import { type Fields, fields as fieldsIn, unique } from '../read/repository.ts';
import { keyOf, written } from '../template.ts';
import { block, commented, fields, todo } from '../write/scenario-text.ts';
import { addressesOf } from './addresses.ts';
import { clusterOf } from './cluster.ts';
import type { Drafting } from './drafting.ts';
import { databaseOf } from './kinds.ts';
import { lastBlock } from './last-block.ts';
import { machineOf } from './machine.ts';
import { listUnused } from './unused.ts';

/** Completes the notes. */
export function draftText(name: string, drafting: Drafting): string {
  const { project, roles, names, notes, registry, leftOut } = drafting;
  const machines = new Map([...roles.keys()].map((one) => [one, machineOf(drafting, one)]));
  const addresses = addressesOf(drafting);
  const cluster = clusterOf(drafting);
  listUnused(drafting);
  const { unset, hasPlaceholder } = project.variables;
  if (unset.size > 0)
    notes.todo(
      `These variables have no value, and are empty: ${[...unset].join(', ')}. Pass them with --env.`,
    );
  if (hasPlaceholder(written([...machines.values()])))
    notes.todo(
      'Placeholders stand for the secrets of your files. If an image or a mounted file has such a password built in, pass it with --env.',
    );
  const servers = [...roles].flatMap(([one, role]) => (role === 'server' ? one : []));
  const databases = unique(servers.flatMap((one) => databaseOf(one)?.kind ?? []));
  const hasRegistry = addresses.has(registry);
  const machineLines = [
    ...(hasRegistry ? [`${keyOf(registry)}: schemaRegistry(),`] : []),
    ...[...machines].flatMap(([one, machine]) =>
      block(
        `${keyOf(names.get(one)!)}: {`,
        [...unusedLines(drafting, one.name), ...linesOf(machine)],
        '},',
      ),
    ),
  ];
  const unchecked = [...leftOut].map(([container, why]) => [`container ${container}`, why]);
  const body = [
    ...fields({
      name,
      description: `The services of ${name} keep working while machines and networks fail.`,
      cluster: { settings: cluster.settings },
    }),
    ...block('machines: {', machineLines, '},'),
    ...block('addresses: {', fields(Object.fromEntries(addresses)), '},'),
    ...block('leftOut: {', fields(Object.fromEntries(unchecked)), '},'),
    ...gapLines(servers.flatMap((one) => (databaseOf(one) ? [] : names.get(one)!))),
    ...fields({ workload: { producers: 0, consumers: 0 }, faults: { service: {} } }),
    ...lastBlock(cluster),
  ];
  const absent = notes.allUnused.filter(({ key }) => key === '').map(({ owner }) => owner);
  const replaced = [...project.services.keys()].filter(
    (one) => !absent.includes(one) && ![...roles.keys()].some(({ name }) => name === one),
  );
  const lines = [
    ...(body.join().includes('readFileSync(new URL(')
      ? ["import { readFileSync } from 'node:fs';"]
      : []),
    "import { flow, scenario } from 'ordeal';",
    ...databases.map((kind) => `import { ${kind} } from 'ordeal/${kind}';`),
    ...(hasRegistry ? ["import { schemaRegistry } from 'ordeal/schema-registry';"] : []),
    '',
    ...listLines('Left out:', absent),
    ...unusedLines(drafting, ''),
    ...replaced.flatMap((one) =>
      unusedLines(drafting, one, `Ordeal replaces ${one}, and does not use`),
    ),
    ...notes.todos.map((text) => todo(printable(text))),
    ...block('export default scenario({', body, '});'),
  ];
  return `${lines.join('\n')}\n`;
}

function linesOf({ mounts, env, ...rest }: Fields): string[] {
  // An empty entry point removes that of the image.
  const isEmptied = written(rest.entrypoint) === '[]';
  return [
    ...fields(rest),
    ...(isEmptied ? ['entrypoint: [],'] : []),
    ...block('mounts: {', fields(fieldsIn(mounts)), '},'),
    ...block('env: {', fields(fieldsIn(env)), '},'),
  ];
}

/** Wraps words, after the first line with an indentation. */
export function wrapped(words: readonly string[], width: number): string[] {
  const lines: string[] = [];
  for (const word of words) {
    if (lines.length > 0 && lines.at(-1)!.length + word.length < width)
      lines.push(`${lines.pop()} ${word}`);
    else lines.push(lines.length === 0 ? word : `  ${word}`);
  }
  return lines;
}

const listLines = (title: string, items: readonly string[]): string[] =>
  items.length === 0
    ? []
    : commented(
        wrapped(
          [title, ...items.map((one, at) => one + (at + 1 < items.length ? ',' : '.'))],
          90,
        ).map(printable),
      );

function unusedLines({ notes }: Drafting, owner: string, title = 'Not used:'): string[] {
  const keys = notes.allUnused.filter((one) => one.owner === owner).map(({ key }) => key);
  // The output of `init` names each variable of a replaced container.
  const brief =
    title === 'Not used:'
      ? keys
      : keys.map((key) => key.replace(/^environment\..*/s, 'other variables'));
  return listLines(title, unique(brief));
}

const gapLines = (servers: readonly string[]): string[] =>
  servers.length === 0
    ? []
    : [
        '// Ordeal may not read the protocol of a server. Only a flow with `read` checks what that stores.',
        `${acceptLine(servers.map((name) => `protocol-not-read:${name}`))},`,
      ];
