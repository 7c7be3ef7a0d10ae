/** Declares `--in-container`, and runs the command in a container if it is given. */

import { type Command, CommanderError, Option } from 'commander';
import { containerHost } from '../../processes/container/host.ts';
import { UsageError } from '../../sweep/exit.ts';

const flag = '--in-container';
/** They serve or call a port of the host's loopback, which is not the container's. */
const hostCommands = ['play', 'serve', 'control'];
/** They run no trial, so their help omits the flag. A printed command may still have it. */
const plainCommands = ['docs', 'list', 'trace', 'triage', 'help'];

/** Takes the place of the command's own action, which has run in the container. */
export class RanInContainer extends CommanderError {
  constructor(code: number) {
    super(code, 'ordeal.inContainer', '');
  }
}

export function addContainerFlag(ordeal: Command): void {
  const option = (): Option =>
    new Option(flag, 'run in a Linux container, through Docker or Podman (ordeal docs containers)');
  // The program reads the flag wherever it stands. A command declares it for its help.
  ordeal.addOption(option().hideHelp());
  for (const command of ordeal.commands)
    if (![...hostCommands, ...plainCommands].includes(command.name())) command.addOption(option());

  // Without the flag, the hook returns no promise, so the action starts at once.
  ordeal.hook('preAction', (_, command) =>
    ordeal.opts().inContainer && !containerHost ? replaceAction(ordeal, command) : undefined,
  );
}

async function replaceAction(ordeal: Command, command: Command): Promise<never> {
  if (hostCommands.includes(command.name()))
    throw new UsageError(`${flag}: ordeal ${command.name()} runs only on the host: omit the flag`);
  if (command.opts().debug)
    throw new UsageError(`--debug: no debugger can reach the container: omit ${flag}`);
  const { runInContainer } = await import('./run.ts');
  const { rawArgs } = ordeal as Command & { rawArgs: string[] };
  const words = rawArgs.toSpliced(rawArgs.indexOf(flag), 1);
  throw new RanInContainer(await runInContainer(command, words));
}
