/** Starts the JVM of one instance, from a snapshot where that is possible. */

import { readFileSync } from 'node:fs';
import { release } from 'node:os';
import { hashOfText } from '../../base/digest.ts';
import type { Micros } from '../../base/ids.ts';
import { bootsAheadUs, firstStartsEveryUs } from '../../services/commands/snapshots.ts';
import type { Launch } from '../../services/commands/wiring.ts';
import type { ResponseMask } from '../../services/observed/protocol.ts';
import type { Machine } from '../../sim/machine.ts';
import { supervisorHash } from '../virtual/executable.ts';
import { withJvmOptions } from '../virtual/jvm-options.ts';
import type { ProgramLink } from '../virtual/link.ts';
import { processorFeatures, processorName } from '../virtual/processor.ts';
import type { Sandbox } from '../virtual/sandbox.ts';
import { packageFile } from '../workspace.ts';
import { SnapshotCache, snapshotFolder } from './cache.ts';
import { Leftovers } from './files.ts';
import { StartUp } from './start-up.ts';
import { hashOf } from './step.ts';

/**
 * native/snapshot/start-up.c writes the agent. Without the second flag, the JVM would map its
 * counters to a file, which the next start would find.
 */
const flags = ['-agentpath:/ordeal/generated/agent.so', '-XX:+PerfDisableSharedMem'];

/** Raise it when the stored steps change their format or their meaning. */
const stepsVersion = 1;

export class SnapshotLauncher {
  /** Once this is set, the instance starts without snapshots. */
  whyNot: string | undefined;
  /** Whether its first process is starting up, or is waiting for its time to start. */
  isAtFirstStart = false;
  /** Whether its latest process is starting up. */
  isStartingUp = false;
  readonly #machine: Machine;
  readonly #sandbox: Sandbox;
  readonly #newMasks: () => ResponseMask[];
  readonly #leftovers = new Leftovers();
  #starts = 0;

  constructor(machine: Machine, sandbox: Sandbox, newMasks: () => ResponseMask[]) {
    this.#machine = machine;
    this.#sandbox = sandbox;
    this.#newMasks = newMasks;
  }

  /** Call it when the machine begins a process, and when that has ended. */
  setRunning(isRunning: boolean): void {
    this.isAtFirstStart = isRunning && this.#starts === 0;
    this.#setStartingUp(false);
  }

  /** How long the next start must wait. Only a first start waits, for at most `bootsAheadUs`. */
  delayAt(nowUs: Micros): Micros {
    const delayUs = firstStartsEveryUs - (nowUs % firstStartsEveryUs);
    return this.#starts === 0 && delayUs <= bootsAheadUs ? delayUs : 0;
  }

  start(given: Launch, seed: number): ProgramLink {
    const sandbox = this.#sandbox;
    if (this.whyNot !== undefined) return sandbox.start(given, seed);
    const { machine, startDateMs, user, workspace, settings } = sandbox.parts;
    const launch = withJvmOptions(given, flags);
    const cache = new SnapshotCache(snapshotFolder());
    const spareFolder = workspace.numberedFolder();
    const facts = [machine, startDateMs, user, sandbox.files.cwd, sandbox.host.placed(launch)];
    this.#starts++;
    this.#setStartingUp(true);
    return new StartUp({
      identity: hashOf(JSON.stringify([hostIdentity(), facts, settings.image, settings.user])),
      cache,
      spareFolder,
      wallUs: startDateMs * 1000 + firstStartsEveryUs,
      startSupervisor: () =>
        sandbox.start(launch, hashOfText(machine) >>> 1, [cache.folder ?? '', spareFolder]),
      seed,
      masks: this.#newMasks(),
      leftovers: this.#leftovers,
      onEnd: (whyNoImage) => {
        this.isAtFirstStart = false;
        this.#setStartingUp(false);
        this.whyNot ??= whyNoImage;
      },
    });
  }

  /** A response that misses its beat by chance would make the rest of the start-up run for real. */
  #setStartingUp(isStartingUp: boolean): void {
    this.isStartingUp = isStartingUp;
    this.#machine.setSteadyLinks(isStartingUp);
  }
}

let ofHost: string | undefined;

/** An image has this processor's registers, and fits only this kernel and this build of Ordeal. */
function hostIdentity(): string {
  ofHost ??= JSON.stringify([
    release(),
    process.getuid!(),
    process.getgid!(),
    processorName(),
    processorFeatures(),
    readFileSync(packageFile('package.json'), 'utf8'),
    supervisorHash(),
    stepsVersion,
  ]);
  return ofHost;
}
