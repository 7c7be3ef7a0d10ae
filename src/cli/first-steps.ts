/** Declares `init` and `docs`. */

import { type Command, Option } from 'commander';
import type { InitFlags } from '../init/init.ts';
import { exitCode } from '../sweep/exit.ts';
import { docs } from './commands/docs.ts';
import { collect, type Done, single } from './options.ts';

export function addFirstSteps(ordeal: Command, done: Done): void {
  const say = (text: string): void => {
    process.stdout.write(text);
    done(exitCode.ok);
  };
  ordeal
    .command('init')
    .description(
      'write a scenario for the services of this project, or an example if it has none, with a test and a CI workflow; never overwrites your edits',
    )
    .argument('[folder]', 'project directory', '.')
    .addOption(
      new Option(
        '--example',
        'write the example service, also in a project that has its own',
      ).conflicts(['entry', 'env', 'sql', 'sample']),
    )
    .addOption(single('--entry <file>', 'write the scenario for this service alone'))
    .addOption(
      single(
        '--command <line>',
        'start this command as a real process, and write the scenario for it',
      ).conflicts(['example', 'entry']),
    )
    .addOption(
      new Option(
        '--real',
        'start the Java, Python and Go services that it finds as real processes, without asking',
      ).conflicts(['example', 'entry']),
    )
    .option('--env <NAME=value>', 'an environment variable for the services (repeatable)', collect)
    .option(
      '--sample <file>',
      'real records or responses: kcat -J, console consumer, JSON Lines or HAR (repeatable)',
      collect,
    )
    .addOption(single('--sql <path>', 'a .sql file or folder that creates their tables'))
    .option(
      '--scenario-only',
      'write no workflow, test or AGENTS.md; on a terminal, init asks for each',
    )
    .action(async (folder: string, flags: InitFlags) => {
      const { initCommand } = await import('../init/init.ts');
      await initCommand(folder, flags, say);
    });

  ordeal
    .command('docs')
    .description('print a page of the manual, or list the pages')
    .argument('[page]', 'page name')
    .action((page: string | undefined) => say(docs(page)));
}
