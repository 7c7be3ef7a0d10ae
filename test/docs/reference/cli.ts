import type { Command } from 'commander';
import { program } from '../../../src/cli/command-line.ts';
import { tasks } from '../../../src/cli/help.ts';
import { code, type Parts, table } from './markdown.ts';

type Row = readonly [term: string, description: string];

function rowsOf(command: Command): Row[] {
  const help = command.createHelp();
  return [
    ...help.visibleArguments(command).map((one) => [one.name(), help.argumentDescription(one)]),
    ...help
      .visibleOptions(command)
      .filter(({ long }) => long !== '--help')
      .map((one) => [one.flags, help.optionDescription(one)]),
  ].map(([term, description]) => [code(term!), description!]);
}

function section(command: Command, example: string, isShared: (row: Row) => boolean): string {
  const own = rowsOf(command).filter((row) => !isShared(row));
  const shared = rowsOf(command)
    .filter(isShared)
    .map(([term]) => code(/--[\w-]+/.exec(term)![0]));
  return [
    `### ${command.name()}`,
    `${code(command.createHelp().commandUsage(command))}: ${command.description()}.`,
    `Example: ${code(`ordeal ${command.name()} ${example}`.trimEnd())}`,
    ...(own.length === 0 ? [] : [table(['argument or option', 'description'], own)]),
    ...(shared.length === 0 ? [] : [`[Shared options](#shared-options): ${shared.join(', ')}.`]),
  ].join('\n\n');
}

/** An option that this many commands describe alike is described once. */
const fewestSharing = 4;

export function cliParts(): Parts {
  const { commands } = program(() => {});
  const alike = Map.groupBy(commands.flatMap(rowsOf), String);
  const isShared = (row: Row): boolean => alike.get(String(row))!.length >= fewestSharing;
  const sections = Object.entries(tasks).flatMap(([task, helps]) => [
    `## ${task}`,
    ...Object.entries(helps).map(([name, { example }]) =>
      section(commands.find((one) => one.name() === name)!, example, isShared),
    ),
  ]);
  const shared = [...alike.values()].map(([row]) => row!).filter(isShared);
  return { commands: sections.join('\n\n'), shared: table(['option', 'description'], shared) };
}
