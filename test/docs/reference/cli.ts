import type { Command } from 'commander';
import { program } from '../../../src/cli/command-line.ts';
import { code, type Parts, table } from './markdown.ts';

function section(command: Command): string {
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
  return [`## ${command.name()}`, usage, ...options].join('\n\n');
}

export const cliParts = (): Parts => ({
  commands: program(() => {})
    .commands.map(section)
    .join('\n\n'),
});
