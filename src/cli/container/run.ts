/** `--in-container`, on the host: starts the container, serves it, and returns its exit code. */

import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import type { Command } from 'commander';
import { userCacheFolder } from '../../node-runtime/loader/disk-cache.ts';
import { pathInContainer } from '../../processes/container/host.ts';
import { sendMessage } from '../../processes/container/messages.ts';
import { ImageError } from '../../processes/images/image.ts';
import { runningEngines } from '../../processes/images/store/engine.ts';
import { run } from '../../processes/images/store/tools.ts';
import { scriptCommand } from '../../processes/workspace.ts';
import { exitCode, UsageError } from '../../sweep/exit.ts';
import { claimFolder } from '../../sweep/results/folder-claim.ts';
import { packageRoot } from '../../sweep/self.ts';
import { outputsOf, watchEdits } from '../../sweep/watch/edits.ts';
import { stopSpares } from '../../sweep/workers/spare-workers.ts';
import { pathsIn, withoutWindowsPaths } from './arguments.ts';
import { attach, type Ending } from './attach.ts';
import { type Container, engineArguments } from './engine-arguments.ts';
import { writeJob } from './exchange.ts';
import { outermost, sharedFolders } from './folders.ts';
import { containerImage } from './image.ts';
import { installations } from './packages.ts';
import { relayEngines } from './relay.ts';

/** `given` is the command line without the flag. Throws a UsageError. */
export async function runInContainer(command: Command, given: readonly string[]): Promise<number> {
  stopSpares();
  // Many Apple laptops set it to linux/amd64, and an emulated container has no ptrace.
  delete process.env.DOCKER_DEFAULT_PLATFORM;
  const [flags, paths, cwd] = [command.opts(), pathsIn(command), process.cwd()];
  const isWindows = process.platform === 'win32';
  const installs = needsOwnPackages() ? installations(cwd, resolve(packageRoot)) : [];
  const summary = [process.env.GITHUB_STEP_SUMMARY ?? ''].filter((one) => fs.existsSync(one));
  const folders = sharedFolders([...paths, ...outputsOf(flags)]);
  const shared = [...folders, ...installs.map(({ folder }) => folder), ...summary];
  const engines = enginesOfHost();
  const engine = engines[0]!;
  const isTerminal = [process.stdin, process.stdout, process.stderr].every((one) => one.isTTY);
  const readsInput = flags.step || flags.sample === '-' || paths.includes('/dev/stdin');
  const container: Container = {
    // Podman may be installed under Docker's name.
    kind: /podman/i.test(run(engine, ['--version']).output) ? 'podman' : 'docker',
    name: `ordeal-${randomUUID()}`,
    image: containerImage(engine),
    isWindows,
    user: `${process.getuid?.()} ${homedir()}`,
    input: isTerminal ? 'terminal' : readsInput ? 'stream' : 'none',
    cwd,
    // It is in the home folder, because some engines on macOS do not share the temporary one.
    exchange: fs.mkdtempSync(join(userCacheFolder() ?? tmpdir(), 'container-')),
    shared: outermost(shared),
    replaced: installs.flatMap(({ targets }) => targets),
  };
  const { exchange } = container;
  const [program, ...args] = [...scriptCommand('container/clean-up.js'), exchange];
  const cleaner = spawn(program!, args, { detached: true, stdio: ['pipe', 'ignore', 'inherit'] });
  const removeLater = (by: string, name: string): void =>
    void cleaner.stdin.write(`${JSON.stringify([by, name])}\n`);
  const stops: (() => void)[] = [];
  try {
    // An engine would create these mount points as root.
    for (const folder of container.replaced) fs.mkdirSync(folder, { recursive: true });
    if (command.name() === 'run') stops.push(claimFolder(flags.outputDir ?? 'reports').release);
    const words = isWindows ? withoutWindowsPaths(given, paths, cwd) : given;
    writeJob(container, words, installs, engines);
    stops.push(relayEngines(join(exchange, 'requests'), engines, removeLater));
    const onEdit = (path: string): void =>
      sendMessage(join(exchange, 'edits'), pathInContainer(path, isWindows));
    const outputs = outputsOf(flags).map((one) => resolve(one));
    if (flags.watch) stops.push(await watchEdits(cwd, outputs, onEdit));
    removeLater(engine, container.name);
    const ending = await attach(engine, engineArguments(container), container.input);
    return exitCodeOf(container, basename(engine), ending);
  } finally {
    for (const stop of stops) stop();
    cleaner.stdin.end();
    await once(cleaner, 'exit');
  }
}

function needsOwnPackages(): boolean {
  const value = process.env.ORDEAL_CONTAINER_INSTALL;
  if (value && value !== '1')
    throw new UsageError(`ORDEAL_CONTAINER_INSTALL is "${value}": set it to 1, or unset it`);
  return value === '1' || process.platform !== 'linux';
}

function enginesOfHost(): string[] {
  try {
    return runningEngines('--in-container needs a container engine', 'omit the flag');
  } catch (error) {
    throw error instanceof ImageError ? new UsageError(error.message) : error;
  }
}

/** An engine's own exit codes include 1, so only the files of the entry script count. */
function exitCodeOf(
  { exchange, image }: Container,
  engine: string,
  { code, wasInterrupted }: Ending,
): number {
  const ended = join(exchange, 'exit-code');
  // A full disk or a kill can leave the file empty.
  const written = fs.existsSync(ended) ? fs.readFileSync(ended, 'utf8') : '';
  if (/^\d+$/.test(written)) return Number(written);
  if (wasInterrupted || code === exitCode.interrupted) return exitCode.interrupted;
  if (!fs.existsSync(join(exchange, 'job.json'))) {
    process.stderr.write(`ordeal: the container ended before the command did, with code ${code}\n`);
    return exitCode.internal;
  }
  const problem =
    code === 125 || code === 126
      ? `${engine} could not start a container of ${image}: correct what it reports above`
      : `node did not start in ${image} (${engine} ended with code ${code}): ` +
        "set ORDEAL_CONTAINER_IMAGE to an image for the host's processor, with Node on its PATH";
  throw new UsageError(`--in-container: ${problem}`);
}
