import type { Command } from 'commander';
import { program } from '../../../src/cli/command-line.ts';
import { code, page, table } from './markdown.ts';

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

export const cliPage = (): string =>
  page(
    'CLI',
    'Run the commands with `npx ordeal` on Node, `deno x ordeal` on Deno or `bun run --bun ordeal` on Bun. A seed is a 64-bit integer, decimal or hexadecimal, or a word.',
    '## Exit codes',
    table(
      ['code', 'meaning'],
      [
        ['0', 'Every trial passed.'],
        ['1', 'A property was violated, or an expected violation did not happen.'],
        ['2', 'A trial was inconclusive, for example after 30 s without virtual progress.'],
        ['3', '`--verify` found two different runs of one seed.'],
        ['64', 'Invalid flags, scenario or plan. The message names the field.'],
        ['70', 'Internal error: a trial threw, a worker died, or results could not be written.'],
        ['130', 'Interrupted. Running trials stop at once, and finished ones are reported.'],
      ],
    ),
    ...program(() => {}).commands.map(section),
  );
