/** Tries each thing that real processes need of this host. */

import { SharedFiles, SharingError } from '../files/shared-files.ts';
import { findProgram } from '../launch.ts';
import { layerFolder, noAttributes, untried } from '../layer-folder.ts';
import { isolation } from '../network/availability.ts';
import { isRoot, otherUserOf, userProblem } from '../user.ts';
import { architecture } from '../virtual/architecture.ts';
import { supervisorFailure } from '../virtual/availability.ts';
import { hostCounter, isProcessorFixed, trapsCounter } from '../virtual/processor.ts';
import { Workspace } from '../workspace.ts';
import { remedyFor } from './remedy.ts';

export interface Finding {
  readonly name: string;
  readonly works: boolean;
  /** What was seen. */
  readonly detail: string;
  /** Null if it works. */
  readonly remedy: string | null;
}

const imageTools = ['docker', 'podman', 'umoci', 'skopeo'] as const;

export const working = (name: string, detail: string): Finding => ({
  name,
  works: true,
  detail,
  remedy: null,
});

export const failing = (name: string, detail: string, remedy = remedyFor(detail)): Finding => ({
  name,
  works: false,
  detail,
  remedy,
});

export async function findingsFor(cwd: string): Promise<Finding[]> {
  const clock = virtualClock(cwd);
  const isolated = await isolationInRealTime();
  const hasNamespaces = clock.works || isolated.works;
  const needsClock = (one: Finding): Finding =>
    one.works && !clock.works
      ? failing(one.name, 'it needs the virtual clock', clock.remedy!)
      : one;
  return [
    clock,
    hasNamespaces
      ? working('isolation', 'a process has a network and files of its own')
      : { ...isolated, name: 'isolation' },
    isolated,
    temporaryFiles(clock),
    otherUser(cwd, clock),
    hasNamespaces ? await sharedFiles() : { ...isolated, name: 'shared-files' },
    fixedProcessor(clock),
    ...images().map(needsClock),
  ];
}

const notTried = (name: string, { remedy }: Finding): Finding =>
  failing(name, 'it is tried only with the virtual clock', remedy!);

function virtualClock(cwd: string): Finding {
  const name = 'virtual-clock';
  const failure = supervisorFailure(cwd);
  if (failure !== null) return failing(name, failure);
  return process.env.ORDEAL_REAL_TIME === '1'
    ? failing(name, 'ORDEAL_REAL_TIME is set', 'unset ORDEAL_REAL_TIME')
    : working(name, 'real processes run on the virtual clock');
}

async function isolationInRealTime(): Promise<Finding> {
  const name = 'real-time-isolation';
  const available = await isolation();
  return 'failure' in available
    ? failing(name, available.failure)
    : working(name, 'a process with realTime is isolated too');
}

function temporaryFiles(clock: Finding): Finding {
  const name = 'temporary-files';
  const { path, flaw } = layerFolder();
  if (flaw === untried && !clock.works) return notTried(name, clock);
  return flaw === null || flaw === untried
    ? working(name, `trials keep their files in ${path}`)
    : failing(name, `${path} ${flaw}`);
}

function otherUser(cwd: string, clock: Finding): Finding {
  if (!isRoot()) return working('user', 'Ordeal is not root, so processes keep its user');
  const user = otherUserOf({ user: 'nobody' });
  if (!user) return failing('user', '/etc/passwd has no user nobody', 'run `useradd nobody`');
  const problem = userProblem(user);
  if (problem) return failing('user', ...problem);
  if (!clock.works) return notTried('user', clock);
  const failure = supervisorFailure(cwd, user);
  return failure === null ? working('user', 'a process ran as nobody') : failing('user', failure);
}

async function sharedFiles(): Promise<Finding> {
  const name = 'shared-files';
  const workspace = new Workspace();
  const shared = new SharedFiles(workspace);
  try {
    await shared.start();
    const [lower, upper] = [workspace.numberedFolder(), workspace.numberedFolder()];
    shared.viewOf(lower, { lower: [lower], upper }, false);
    return working(name, 'processes can share one overlay');
  } catch (error) {
    return failing(name, error instanceof SharingError ? error.failure : String(error));
  } finally {
    shared.close();
    await workspace.close();
  }
}

function fixedProcessor(clock: Finding): Finding {
  const name = 'fixed-processor';
  if (!clock.works) return notTried(name, clock);
  if (!trapsCounter()) return failing(name, hostCounter.effect, hostCounter.remedy);
  if (architecture() === 'arm64')
    return working(name, 'programs see the same features and time counter on every arm64 host');
  return isProcessorFixed()
    ? working(name, 'programs see the same processor on every x86-64 host')
    : failing(
        name,
        "a digest may differ on another host, and in each run of a program that uses the processor's random numbers, such as mongod",
        'use an x86-64-v3 host whose /proc/cpuinfo has cpuid_fault',
      );
}

/** By name, the program's path, or null. */
export const imagePrograms = (): Record<string, string | null> =>
  Object.fromEntries(imageTools.map((name) => [name, findProgram(name, '/') ?? null]));

function images(): Finding[] {
  const found = imagePrograms();
  const { path, flaw } = layerFolder();
  const using = (name: string, tools: readonly string[], remedy: string): Finding => {
    // The owners of an image's files are extended attributes.
    if (flaw === noAttributes) return failing(name, `${path} ${flaw}`);
    const present = tools.filter((tool) => found[tool]);
    return present.length > 0
      ? working(name, `found ${present.join(', ')}`)
      : failing(name, `found none of ${tools.join(', ')}`, remedy);
  };
  return [
    using('image-names', ['docker', 'podman'], 'install Docker or Podman, or use an archive'),
    using('image-archives', ['umoci', 'docker', 'podman'], 'install umoci'),
  ];
}
