/** What `init --images` prints about its draft. */

import { relative } from '../../base/paths.ts';
import { printable } from '../../report/printable.ts';
import { type Drafting, ofKind } from './drafting.ts';
import { databaseOf } from './kinds.ts';
import type { Unused } from './notes.ts';
import { wrapped } from './text.ts';

const titles = { server: 'server', setUp: 'set-up job', service: 'service' };

const section = (title: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : ['', title, ...lines.map((line) => `  ${line}`)];

export function summaryOf(drafting: Drafting): string {
  const { project, roles, names, notes, kinds } = drafting;
  const rows = [
    ...ofKind(drafting, 'kafka', 'zookeeper', 'registry').map((one) => [
      one.name,
      kinds.get(one) === 'registry' ? "Ordeal's schema registry" : "Ordeal's cluster",
    ]),
    ...[...roles].map(([one, role]) => {
      const protocol =
        role === 'server' && databaseOf(one) ? ` with ${databaseOf(one)!.kind}()` : '';
      const machine = names.get(one) === one.name ? '' : ` ${names.get(one)}`;
      const image = `${one.image}${one.settings ? '' : ', which is not on this machine'}`;
      return [one.name, `${titles[role]}${machine}${protocol}, from ${image}`];
    }),
  ];
  const width = Math.max(0, ...rows.map(([name]) => name!.length));
  const [whole, keys] = [true, false].map((isWhole) =>
    notes.allUnused.filter(({ key }) => (key === '') === isWhole),
  );
  const lines = [
    `Read ${project.files.map((file) => relative('', file)).join(', ')}.`,
    ...section(
      'Containers:',
      rows.map(([name, what]) => `${name!.padEnd(width)}  ${what}`),
    ),
    ...section(
      'Left out:',
      byReason(whole!, (all) => [all.map(({ owner }) => owner).join(', ')]),
    ),
    ...section('Keys that the draft does not use:', byReason(keys!, keyLines)),
    ...section('To check:', notes.todos),
  ];
  return `${lines.map(printable).join('\n')}\n\n`;
}

const byReason = (all: readonly Unused[], linesOf: (some: Unused[]) => string[]): string[] =>
  [...Map.groupBy(all, ({ reason }) => reason)].flatMap(([reason, some]) => [
    reason,
    ...linesOf(some).flatMap((line) => wrapped(line.split(' '), 94).map((one) => `  ${one}`)),
  ]);

/** One line for the keys that the same services have. */
function keyLines(all: readonly Unused[]): string[] {
  const byKey = [...Map.groupBy(all, ({ key }) => key)];
  const owners = ([, some]: [string, Unused[]]): string =>
    some.map(({ owner }) => owner || 'top level').join(', ');
  return [...Map.groupBy(byKey, owners)].map(
    ([names, keys]) => `${names}: ${keys.map(([key]) => key).join(', ')}`,
  );
}
