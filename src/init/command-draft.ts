/** `init --command`: the draft for one service that runs as a real process. */

import { resolve } from 'node:path';
import { commandsIn } from '../formats/shell.ts';
import { checkCommands } from '../processes/launch.ts';
import { Ports } from '../processes/ports.ts';
import { machineSchema } from '../services/machines/schema.ts';
import { UsageError } from '../sweep/exit.ts';
import { addAddress, addObstacle, type Draft, draftOf } from './draft.ts';

export const realNetworkWarning =
  'A real process can reach the real network. Never give it production settings.';

/** Throws a UsageError. */
export async function commandDraft(
  folder: string,
  name: string,
  line: string,
  env: Record<string, string>,
): Promise<Draft> {
  const root = resolve(folder);
  const [command] = commandsIn(line);
  const unquoted = line.replace(/"(\\.|[^"\\])*"|'[^']*'|\\./g, '_');
  if (command === undefined || /[;&|<>()`$*"'\n]|(^|\s)#|^\s*\w+=/.test(unquoted))
    throw new UsageError(
      '--command: no shell runs it: give one program with its arguments, and variables with --env',
    );
  try {
    checkCommands({ machines: { [name]: machineSchema.parse({ command, env, cwd: root }) } });
  } catch (error) {
    throw new UsageError((error as Error).message.replace(`machines.${name}.`, '--'));
  }
  const service = {
    name,
    command,
    entry: '',
    cwd: root,
    args: [],
    env,
    envFiles: [],
    addresses: [],
    isSetup: false,
    replicas: null,
  };
  const draft = draftOf({
    root,
    name,
    services: [service],
    servers: [],
    obstacles: [],
    ignored: [],
  });
  // It stays in the scenario only if the service uses it.
  const ports = new Ports();
  if (await ports.listen(9092)) addAddress(draft, 'cluster', 'localhost:9092');
  else
    addObstacle(
      draft,
      null,
      'Port 9092 is taken, so a service with localhost:9092 in its source cannot reach the trial.',
      'If yours has it, stop what listens there, and run init again.',
    );
  await ports.close();
  return draft;
}
