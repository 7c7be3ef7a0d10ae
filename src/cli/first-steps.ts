/** Declares `init`, `try`, `doctor` and `docs`. */

import { type Command, Option } from 'commander';
import type { InitFlags } from '../init/steps.ts';
import { exitCode, UsageError } from '../sweep/exit.ts';
import { docs } from './commands/docs.ts';
import type { DoctorFlags } from './commands/doctor.ts';
import type { TryFlags } from './commands/try.ts';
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
      ).conflicts(['entry', 'env', 'sql', 'sample', 'schema']),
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
    .addOption(
      new Option(
        '--images [file]',
        'draft a scenario that runs the images of a Compose file (repeatable; default: compose.yaml and its override file)',
      )
        .argParser((file, before?: true | string[]) => collect(file, before === true ? [] : before))
        .conflicts(['example', 'entry', 'command', 'real', 'sample', 'schema', 'sql', 'budget']),
    )
    .option('--profile <name>', 'with --images, a Compose profile to enable (repeatable)', collect)
    .option(
      '--env <NAME=value>',
      'an environment variable for the services, or with --images for the Compose file (repeatable)',
      collect,
    )
    .option(
      '--sample <file>',
      'real records or responses: kcat -J, console consumer, JSON Lines, HAR or one binary value (repeatable)',
      collect,
    )
    .option(
      '--schema <topic=file>',
      "the .proto or .avsc file of a topic's values, with #message if it has several (repeatable)",
      collect,
    )
    .addOption(single('--sql <path>', 'a .sql file or folder that creates their tables'))
    .addOption(
      single('--budget <time>', 'stop running the services after this time (default: 30m)'),
    )
    .option(
      '--scenario-only',
      'write no workflow, test or AGENTS.md; on a terminal, init asks for each',
    )
    .action(async (folder: string, flags: InitFlags) => {
      if (flags.images !== undefined) {
        const { initImages } = await import('../init/images/command.ts');
        return done(await initImages(folder, flags, say));
      }
      if (flags.profile !== undefined) throw new UsageError('--profile: it needs --images');
      const { initCommand } = await import('../init/init.ts');
      done(await initCommand(folder, flags, say));
    });

  ordeal
    .command('try')
    .description(
      'start the services without faults, send one input, and print what it caused; exits with 2 if it was not handled, or if the trial was inconclusive',
    )
    .argument('[scenario]', 'scenario file (default: the only one in scenarios/)')
    .addOption(
      single(
        '--sample <file>',
        "send the first record of this file, or of standard input with -, instead of the load's",
      ),
    )
    .addOption(
      single('--input <name>', "the topic or the load's URL to send to (default: the first load)"),
    )
    .option('--json', 'print the result as JSON')
    .option('--watch', 'rerun when a file in the current directory changes')
    .action(async (name: string | undefined, flags: TryFlags) => {
      const { tryCommand } = await import('./commands/try.ts');
      done(await tryCommand(name, flags));
    });

  ordeal
    .command('doctor')
    .description(
      'try what Ordeal needs of this host or container, and print the remedy for what fails; exits with 2 if simulated services or the virtual clock do not work',
    )
    .option('--json', 'print the result as JSON')
    .action(async (flags: DoctorFlags) => {
      const { doctor } = await import('./commands/doctor.ts');
      done(await doctor(flags));
    });

  ordeal
    .command('docs')
    .description('print a page of the manual, or list the pages')
    .argument('[page]', 'page name')
    .action((page: string | undefined) => say(docs(page)));
}
