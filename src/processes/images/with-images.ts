/** Completes the machines of a scenario with the settings of their images. */

import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { getOrCreate } from '../../base/collections.ts';
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import { launchOf } from '../../services/commands/wiring.ts';
import { type HasMachines, hasImages, type OwnMachine } from '../../services/context/machines.ts';
import { signalNumberOf, withoutPlaceholders } from '../../services/declared/command-fields.ts';
import { whyRealTime } from '../engine.ts';
import { isWithin } from '../files/root.ts';
import { cwdOf } from '../launch.ts';
import { requireSupervisor } from '../virtual/availability.ts';
import { accountIn } from './account.ts';
import { type Image, ImageError } from './image.ts';
import { isInOwnFolder } from './image-files.ts';
import { imageOf, openedImages } from './opened.ts';
import { placesOf, resolvedIn, statIn } from './paths.ts';
import { openImage } from './store/open-image.ts';
import { printable } from './store/tools.ts';

const completed = new WeakMap<HasMachines, HasMachines>();

/**
 * In the result, a machine with an `image` has its whole `command`, and all other settings. Unpacks
 * an image if need be. Throws InvalidInputError if one of these machines cannot start.
 */
export function withImages<T extends HasMachines>(scenario: T): T {
  if (!hasImages(scenario)) return scenario;
  const all = Object.entries(scenario.machines);
  return getOrCreate(completed as Map<HasMachines, HasMachines>, scenario, () => {
    const why = whyRealTime(scenario);
    if (why !== null) throw problemOf(scenario, `it needs the virtual clock, but ${why}`);
    requireSupervisor(scenario);
    const machines = all.map(([name, machine]) => {
      const isAwaited = all.some(([, { dependsOn }]) => dependsOn?.includes(name));
      return [name, machine.image === undefined ? machine : complete(name, machine, isAwaited)];
    });
    return { ...scenario, machines: Object.fromEntries(machines) };
  }) as T;
}

function problemOf({ machines }: HasMachines, problem: string): InvalidInputError {
  const name = Object.keys(machines).find((one) => machines[one]!.image !== undefined);
  return new InvalidInputError(`machines.${name}.image: ${problem}`);
}

function complete(name: string, given: OwnMachine, isAwaited: boolean): OwnMachine {
  const inField = <T>(field: string, call: () => T): T => {
    try {
      return call();
    } catch (error) {
      if (!(error instanceof ImageError)) throw error;
      throw new InvalidInputError(`machines.${name}.${field}: ${error.message}`);
    }
  };
  const image = imageOf(given) ?? inField('image', () => openImage(given.image!, cwdOf(given)));
  openedImages.set(image.id, image);
  const { settings } = image;
  const env = Object.entries(settings.env).map(([key, text]) => [key, withoutPlaceholders(text)]);
  const literal = (words: readonly string[]): string[] => words.map(withoutPlaceholders);
  const ownCheck = (given.server || (isAwaited && !given.setUp)) && settings.healthCheck.length > 0;
  const machine: OwnMachine = {
    ...given,
    image: image.id,
    entrypoint: [],
    command: [
      ...(given.entrypoint ?? literal(settings.entrypoint)),
      ...(given.command ?? (given.entrypoint ? [] : literal(settings.command))),
      ...given.args,
    ],
    args: [],
    env: { ...Object.fromEntries(env), ...launchOf(given).env },
    user: given.user ?? (settings.user || '0'),
    workdir: given.workdir ?? resolve('/', settings.workdir),
    volumes: [...settings.volumes.map((one) => resolve('/', one)), ...(given.volumes ?? [])],
    stopSignal: given.stopSignal ?? (settings.stopSignal || 'SIGTERM'),
    healthCheck: given.healthCheck ?? (ownCheck ? literal(settings.healthCheck) : false),
  };
  inField('user', () => accountIn(image, machine.user!));
  const [problem] = problemsOf(machine, image);
  if (problem !== undefined) throw new InvalidInputError(`machines.${name}.${problem}`);
  return machine;
}

function* problemsOf(machine: OwnMachine, image: Image): Iterable<string> {
  const { command, healthCheck, server, env, stopSignal, workdir = '/' } = machine;
  const cwd = cwdOf(machine);
  if (!statSync(cwd, { throwIfNoEntry: false })?.isDirectory())
    yield `cwd: ${cwd} is not a directory of the host: correct it. For one of the image, use workdir`;
  if (signalNumberOf(stopSignal!) === undefined)
    yield `stopSignal: the image has the unknown signal ${JSON.stringify(stopSignal)}: set one`;
  const mounts = Object.entries(machine.mounts ?? {});
  for (const [at, given] of mounts) {
    const path = cwdOf({ cwd: given }, cwd);
    const source = statSync(path, { throwIfNoEntry: false });
    const target = statIn(image, resolve(workdir, at));
    if (!source?.isFile() && !source?.isDirectory())
      yield `mounts: ${path} is no file or folder: correct or remove ${at}`;
    else if (target && target.isDirectory() !== source.isDirectory())
      yield `mounts: only one of ${path} and the image's ${at} is a folder: correct either`;
  }
  for (const at of [workdir, ...machine.volumes!, ...mounts.map(([one]) => resolve(workdir, one))])
    if (resolvedIn(image, at) === undefined) yield `image: its links at ${at} form a loop`;
  for (const at of [
    '/etc/hosts',
    '/etc/resolv.conf',
    ...mounts.map(([one]) => resolve(workdir, one)),
  ]) {
    const target = resolvedIn(image, at) ?? '/';
    if (isInOwnFolder(target))
      yield `image: its links lead ${at} to ${printable(target)}, where nothing can be mounted: correct them`;
  }
  if (command!.length === 0) yield 'command: the image has no command or entry point: set one';
  const canRun = (path: string): boolean =>
    mounts.some(([at]) => isWithin(path, resolve(workdir, at))) ||
    statIn(image, path)?.isFile() === true;
  const programs = { command, healthCheck: healthCheck || [], 'server.prepare': server?.prepare };
  for (const [field, [program] = []] of Object.entries(programs)) {
    if (program === undefined || program.includes('{{')) continue;
    if (placesOf(program, workdir, env.PATH).some(canRun)) continue;
    const remedy = field === 'healthCheck' ? 'correct it, or set it to false' : 'correct it';
    yield `${field}: the image has no program ${JSON.stringify(program)}: ${program.includes(' ') ? 'list each argument separately' : remedy}`;
  }
}
