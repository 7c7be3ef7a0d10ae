/** Warns of a field that had no effect, and of a setting that may explain a failure. */

import type { Facts } from '../../harness/run/verdict.ts';
import { abilitiesOf } from '../../services/commands/abilities.ts';
import { type Warning, Warnings } from '../../services/findings/warnings.ts';
import type { Experiment } from '../run/experiment.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { hasTimedClients } from '../scenario/service-fields.ts';
import { whyRealStarts } from '../scenario/snapshots.ts';

/**
 * Returns warnings about scenario settings that had no effect, or that may explain a failure. Call
 * it after the trial's real processes have ended.
 */
export function settingWarnings(experiment: Experiment, facts: Facts): Warning[] {
  const warnings = new Warnings();
  const whyReal = whySnapshotsAreIdle(experiment);
  // Unused JVM snapshots only get a warning, and do not make the trial incomplete: starting the
  // JVMs normally tests at least as much.
  if (whyReal)
    warnings.add(
      'setting-without-effect',
      'snapshots',
      `snapshots has no effect, because ${whyReal}`,
    );
  for (const [machine, why] of experiment.commands?.snapshots ?? [])
    if (why)
      warnings.add('no-snapshot', machine, `each start of ${machine} is slow, because ${why}`);
  if (facts.violations?.length) noteStrictDisks(warnings, experiment);
  const isInReason = (service: string, message: string): boolean =>
    facts.violations?.some(({ services }) => services.includes(service)) === true &&
    experiment.services!.context.findings.lacks.get(service)?.includes(message) === true;
  if (facts.violations?.length || facts.unfinished || facts.unchecked)
    for (const [service, { message }] of experiment.commands?.deniedPaths ?? [])
      if (!isInReason(service, message)) warnings.add('host-file-hidden', service, message);
  const counter = experiment.commands?.hostCounter;
  if (counter) warnings.add('host-counter', counter.about, counter.message);
  return warnings.all;
}

/** Why no service could use the JVM snapshots that the user asked for. Otherwise null. */
function whySnapshotsAreIdle({ scenario, given, plan, commands }: Experiment): string | null {
  const isAsked =
    (given as Scenario | undefined)?.snapshots || (plan.snapshots && hasTimedClients(scenario));
  return isAsked ? whyRealStarts(scenario, abilitiesOf(commands)) : null;
}

function noteStrictDisks(warnings: Warnings, { world }: Experiment): void {
  for (const { name, disk } of world.machines) {
    if (disk.effects.entriesLost === 0 || disk.tree.fileSystem !== 'posix') continue;
    const lost = `a power loss of ${name} undid changes of a directory that was not synced`;
    const why = "With fileSystem: 'posix', syncing a file does not keep its name";
    warnings.add('directory-not-synced', name, `${lost}. ${why}`);
  }
}
