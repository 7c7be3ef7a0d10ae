/** Decides which real processes `init` starts. It starts none without the user's consent. */

import { createInterface } from 'node:readline/promises';
import { relative } from '../base/paths.ts';
import { commandsIn } from '../formats/shell.ts';
import { checkCommands } from '../processes/launch.ts';
import { printableLines } from '../report/printable.ts';
import { machineSchema } from '../services/context/machines.ts';
import { UsageError } from '../sweep/exit.ts';
import { checkHost } from '../sweep/processes.ts';
import type { Draft } from './draft.ts';
import { initWith } from './steps.ts';

/** The words of `--command`. Throws a UsageError. */
export function commandOf(line: string, cwd: string): string[] {
  const [command] = commandsIn(line);
  const unquoted = line.replace(/"(\\.|[^"\\])*"|'[^']*'|\\./g, '_');
  if (command === undefined || /[;&|<>()`$*"'\n]|(^|\s)#|^\s*\w+=/.test(unquoted))
    throw new UsageError(
      '--command: no shell runs it: give one program with its arguments, and variables with --env',
    );
  const problem = whyNotStartable(command, cwd);
  if (problem !== null) throw new UsageError(`--${problem}`);
  return command;
}

function whyNotStartable(command: readonly string[], cwd: string): string | null {
  try {
    checkCommands({ machines: { it: machineSchema.parse({ command, cwd }) } });
    return null;
  } catch (error) {
    return (error as Error).message.replace('machines.it.', '');
  }
}

/** Gives a problem to each real service that is not to be started. Throws a UsageError. */
export async function prepareRealServices(
  draft: Draft,
  flags: { readonly real?: boolean; readonly command?: string },
  say: (text: string) => void,
): Promise<void> {
  const real = draft.services.filter(({ command }) => command !== undefined);
  for (const service of real) {
    const { command, cwd } = service;
    const build = service.build?.isDone ? undefined : service.build;
    const place = build && (relative(draft.project.root, build.folder) || "the project's root");
    const problem = build
      ? `It is not built: ${command!.join(' ')}`
      : whyNotStartable(command!, cwd);
    if (problem === null) continue;
    service.problem = problem;
    if (build)
      service.remedy = `Run \`${build.command}\` in ${place}, and then: ${initWith('--real')}`;
  }
  const ready = real.filter(({ problem }) => problem === undefined);
  if (ready.length === 0) return;
  const lines = [
    'These run as real processes:',
    ...ready.map(({ name, command }) => `  ${name}: ${command!.join(' ')}`),
    'Each is isolated, and reaches only the simulated network.',
  ];
  say(printableLines(`${lines.join('\n')}\n`));
  if (!(flags.real || flags.command !== undefined || (await isConfirmed('Start them?')))) {
    for (const service of ready) {
      service.problem = 'It is a real process, and was not started.';
      service.remedy = `Start it to find its topics, inputs and flows: ${initWith('--real')}`;
    }
    return;
  }
  await checkHost();
  say('Watching them can take a few minutes.\n\n');
  // Their own settings then work as they are.
  if (flags.command === undefined) for (const service of ready) service.defaultEnv = false;
}

async function isConfirmed(question: string): Promise<boolean> {
  if (!process.stdin.isTTY || !process.stdout.isTTY) return false;
  const terminal = createInterface({ input: process.stdin, output: process.stdout });
  terminal.setPrompt(`${question} [y/N] `);
  terminal.prompt();
  const { value = '' } = await terminal[Symbol.asyncIterator]().next();
  terminal.close();
  return /^y/i.test(value.trim());
}
