/** The commands that start an instance. Those whose result is cached are left out. */

import type { CommandMachine } from '../../services/commands/runner.ts';
import { canUseSnapshots } from '../../services/commands/snapshots.ts';
import type { Launch } from '../../services/commands/wiring.ts';
import { startFromCache } from '../images/first-start.ts';
import { ImageFiles } from '../images/image-files.ts';
import { mapTexts } from '../launch.ts';
import type { Addresses } from './addresses.ts';
import { withClassArchive } from './class-archive.ts';
import { withQuickCompiler } from './jvm-options.ts';
import { prepareFromCache } from './prepared.ts';
import { fill, type Sandbox } from './sandbox.ts';

export interface StartSteps {
  readonly addresses: Addresses;
  /** `server.prepare`, if there is one, and the command. A machine with an empty disk runs these. */
  readonly all: readonly Launch[];
  /** Those that its first process runs. */
  readonly first: readonly Launch[];
  /** The words of its health check. */
  readonly health: readonly string[] | undefined;
}

/** Call it before the sandbox starts anything. It may fill `scratch` and the sandbox's root. */
export async function startStepsOf(
  given: CommandMachine,
  sandbox: Sandbox,
  scratch: string,
  newAddresses: () => Promise<Addresses>,
): Promise<StartSteps> {
  const { settings } = given;
  const { parts, files } = sandbox;
  const isJavaService = canUseSnapshots(settings) && !given.ignoresShell;
  const launches = parts.launches
    .map((launch) => (isJavaService ? withQuickCompiler(launch) : launch))
    .map((launch, at, all) => (at === all.length - 1 ? withClassArchive(launch, sandbox) : launch));
  const wiredTo = (addresses: Addresses): Omit<StartSteps, 'first'> => {
    const wired = (launch: Launch): Launch => mapTexts(addresses.wired(launch), fill);
    const [all, words] = [launches.map(wired), settings.healthCheck];
    return { addresses, all, health: words ? wired({ words, env: {} }).words : undefined };
  };
  const steps = wiredTo(await newAddresses());
  const { all } = steps;
  const isCached =
    files instanceof ImageFiles
      ? settings.server &&
        startFromCache({ ...parts, settings, ...wiredTo(await newAddresses()) }, files, scratch)
      : all.length > 1 && !given.files && prepareFromCache(parts, all[0]!, scratch);
  return { ...steps, first: isCached ? all.slice(-1) : all };
}
