/** `ordeal init --images`: drafts a scenario from a Compose file. It pulls, builds and runs nothing. */

import { existsSync } from 'node:fs';
import { quote } from 'shlex';
import { join, relative, resolve } from '../../base/paths.ts';
import { ImageError, type ImageSettings } from '../../processes/images/image.ts';
import { settingsOfImage } from '../../processes/images/store/open-image.ts';
import { printable } from '../../report/printable.ts';
import { exitCode, UsageError } from '../../sweep/exit.ts';
import { manifestOf, nextSteps, variablesOf, write } from '../init.ts';
import { uniqueNames } from '../read/read-project.ts';
import { unique } from '../read/repository.ts';
import { type InitFlags, ordeal } from '../steps.ts';
import { linterComments } from '../write/exclusions.ts';
import { extrasOf, wanted } from '../write/extras.ts';
import { isolationSteps } from '../write/program-steps.ts';
import { ScenarioFile, signed } from '../write/scenario-file.ts';
import type { Container, FindImage } from './container.ts';
import { type Drafting, draftingOf } from './drafting.ts';
import { isFolder } from './files.ts';
import { Notes } from './notes.ts';
import { readCompose } from './project.ts';
import { summaryOf } from './summary.ts';
import { draftText } from './text.ts';

/** Prints with `say`, and returns the exit code. Throws a UsageError. */
export async function initImages(
  folder: string,
  flags: InitFlags,
  say: (text: string) => void,
  find: FindImage = settingsOfImage,
): Promise<number> {
  if (!isFolder(folder)) throw new UsageError(`init: ${folder} is not a folder`);
  const manifest = existsSync(join(folder, 'package.json')) ? manifestOf(folder) : '';
  const paths = (Array.isArray(flags.images) ? flags.images : [folder]).map(
    (path) => [resolve(path), resolve(folder, path)].find(existsSync) ?? path,
  );
  const notes = new Notes();
  const env = variablesOf(flags.env ?? []);
  const project = readCompose({ paths, profiles: flags.profile ?? [], env }, notes);
  const drafting = draftingOf(resolve(folder), project, askingOnce(find, notes), notes);
  const file = new ScenarioFile(folder, manifest, {
    project: { name: uniqueNames()(project.name) },
  });
  const { name, path } = file;
  const text = signed(linterComments(manifest) + draftText(name, drafting));
  say(summaryOf(drafting));
  const machines = [...drafting.roles.keys()];
  if (machines.length === 0)
    throw new UsageError(
      '--images: no container is left to run: name a file with your services, or omit --images',
    );
  const inWorkflow = (): string[] => [
    ...imageCommands(drafting, machines, folder).map((line) => `- run: ${JSON.stringify(line)}`),
    ...isolationSteps,
  ];
  const extras = await wanted(extrasOf(folder, manifest, name, [], inWorkflow), flags);
  const missing = machines.filter(({ settings }) => settings === undefined);
  const steps = [
    ...imageCommands(drafting, missing, '').map(printable),
    ...(missing.length > 0 ? ['# run init again, so that it reads the ports of those images'] : []),
    `# write the load and the flow at the end of ${path}`,
    `${ordeal} try ${quote(join(relative('', folder), path))}   # shows what one input does`,
    `# when try shows that each write is checked, add faults with ten seeds: ${ordeal} run`,
    `${ordeal} docs images`,
  ];
  file.removeUnedited();
  say(`${write(folder, manifest, [[path, text]], extras)}${nextSteps(steps)}`);
  return exitCode.ok;
}

/** An image that cannot be read does not prevent the draft. */
function askingOnce(find: FindImage, notes: Notes): FindImage {
  const found = new Map<string, ImageSettings | undefined>();
  return (image, cwd) => {
    try {
      if (!found.has(image)) found.set(image, undefined).set(image, find(image, cwd));
    } catch (error) {
      if (!(error instanceof ImageError)) throw error;
      notes.todo(error.message);
    }
    return found.get(image);
  };
}

/** The commands that build and pull the images, in the folder `from`. */
function imageCommands({ project }: Drafting, all: readonly Container[], from: string): string[] {
  const built = all.filter(({ service }) => service.build);
  const pulled = all.filter(({ image }) => !built.some((one) => one.image === image));
  const options = [
    ...(project.name ? ['-p', project.name] : []),
    ...project.files.flatMap((file) => ['-f', relative(from, file)]),
  ];
  return [
    ...(built.length > 0
      ? [['compose', ...options, 'build', ...built.map(({ name }) => name)]]
      : []),
    ...unique(pulled.map(({ image }) => image)).map((image) => ['pull', image]),
  ].map((words) => `docker ${words.map(quote).join(' ')}`);
}
