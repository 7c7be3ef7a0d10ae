import type { Command } from 'commander';
import { program } from '../../../src/cli/command-line.ts';
import { tasks } from '../../../src/cli/help.ts';
import { code, type Parts, table } from './markdown.ts';

function section(command: Command, example: string): string {
  const help = command.createHelp();
  const rows = [
    ...help.visibleArguments(command).map((one) => [one.name(), help.argumentDescription(one)]),
    ...help
      .visibleOptions(command)
      .filter(({ long }) => long !== '--help')
      .map((one) => [one.flags, help.optionDescription(one)]),
  ].map(([term, description]) => [code(term!), description!]);
  const usage = `${code(help.commandUsage(command))}: ${command.description()}.`;
  const options = rows.length === 0 ? [] : [table(['argument or option', 'description'], rows)];
  const sample = code(`ordeal ${command.name()} ${example}`.trimEnd());
  return [`### ${command.name()}`, usage, `Example: ${sample}`, ...options].join('\n\n');
}

export function cliParts(): Parts {
  const { commands } = program(() => {});
  const sections = Object.entries(tasks).flatMap(([task, helps]) => [
    `## ${task}`,
    ...Object.entries(helps).map(([name, { example }]) =>
      section(commands.find((one) => one.name() === name)!, example),
    ),
  ]);
  return { commands: sections.join('\n\n') };
}
