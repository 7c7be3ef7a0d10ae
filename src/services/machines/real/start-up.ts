/** Waits for real processes to start, and ends a trial early if one cannot take part. */

import type { Micros } from '../../../base/ids.ts';
import { secondsToMicros } from '../../../base/time.ts';
import { Inconclusive } from '../../../harness/system.ts';
import { isUnconnected, unconnectedHint } from '../../commands/advice.ts';
import { bootsAheadUs, firstStartsEveryUs } from '../../commands/snapshots.ts';
import type { ServiceContext } from '../../context/context.ts';
import type { ServiceProcess } from '../../observed/processes.ts';
import { pollWhile } from '../poll.ts';
import type { ServiceTrial } from '../trial.ts';

/** How long a real process may take to start. A JVM on a busy host takes minutes. */
export const startsWithinUs = secondsToMicros(130);
/**
 * How long a process may stay unconnected after it logs `localhost:9092`, before it counts as
 * misconfigured. A client may log that default address before it applies its settings.
 */
const connectsWithinUs = secondsToMicros(10);
const usualBroker = /(localhost|127\.0\.0\.1|\[::1\]):9092\b/;

/**
 * Whether any service process is still starting. One that only produces never signals that it is
 * ready, so its first send, call or write counts as having started.
 */
export const isAnyStarting = ({ processes, machines }: ServiceContext): boolean =>
  processes.all.some(
    ({ end, isReady, hasEffect, service }) =>
      end === null && !isReady && !hasEffect && !machines[service]!.mayIdle,
  );

/**
 * If the scenario uses JVM snapshots, delays the start of the services to a fixed time boundary, so
 * that their start-up sees the same times in every seed. Returns the time waited.
 */
export async function awaitSnapshotTime(trial: ServiceTrial): Promise<Micros> {
  const { scenario, world } = trial;
  if (!scenario.snapshots || scenario.sharedFiles) return 0;
  const waitUs = firstStartsEveryUs - ((world.now + bootsAheadUs) % firstStartsEveryUs);
  await trial.runUntil(world.now + waitUs);
  return waitUs;
}

/**
 * Waits until each JVM that uses snapshots has finished its first start-up, which takes longer than
 * later ones. Returns the time waited.
 */
export async function awaitFirstSnapshots(trial: ServiceTrial): Promise<Micros> {
  const { commands, world } = trial;
  const fromUs = world.now;
  if (!commands?.snapshots?.size) return 0;
  await trial.runUntil(fromUs + 1);
  await pollWhile(trial, () => commands.isAtFirstSnapshot === true, startsWithinUs);
  return world.now - fromUs;
}

/**
 * Waits until each real process has opened a connection or a port. It is called before the load
 * starts and after faults. Throws Inconclusive if one never does.
 */
export async function awaitCommands(trial: ServiceTrial, context: ServiceContext): Promise<void> {
  if (trial.commands === null) return;
  const { processes, machines, now } = context;
  const starting = (): ServiceProcess[] =>
    processes.all.filter(
      (one) => one.end === null && isUnconnected(one) && !machines[one.service]!.mayIdle,
    );
  // Give up only on machines that have never connected. A process that hangs only after a restart
  // may show a bug, which the trial's checks should report.
  const neverConnected = (): ServiceProcess[] =>
    starting().filter(({ machine }) => processes.on(machine).every(isUnconnected));
  const misled = (): ServiceProcess | undefined =>
    neverConnected().find(
      ({ log, service }) =>
        trial.commands!.shared.has(service) &&
        log!.some(({ atUs, text }) => now() - atUs > connectsWithinUs && usualBroker.test(text)),
    );
  await trial.runUntil(now() + 1);
  await pollWhile(trial, () => starting().length > 0 && !misled(), startsWithinUs);
  const stuck = misled() ?? neverConnected()[0];
  if (stuck === undefined) return;
  const hint = trial.commands.shared.has(stuck.service)
    ? unconnectedHint
    : `it has opened no connection and no port${machines[stuck.service]!.image ? ' on an address other than loopback' : ''}`;
  const output = stuck.output.at(-1)?.text ?? 'none';
  throw new Inconclusive(
    `${stuck.machine} runs, but ${hint}. If it starts slowly, set startUpMs. Its last output: ${output}`,
  );
}
