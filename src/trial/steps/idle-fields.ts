/** Refuses a scenario that asks for something which its trial would not do. */

import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import { instancesOf } from '../../services/context/machines.ts';
import type { KafkaOptions } from '../run/experiment.ts';
import type { Scenario } from '../scenario/scenario.ts';

/** Throws InvalidInputError. */
export function checkFieldsInUse(
  scenario: Scenario,
  { apache, commands, isRealTime }: Pick<KafkaOptions, 'apache' | 'commands' | 'isRealTime'>,
): void {
  const refuse = (field: string, why: string, or = ''): never => {
    throw new InvalidInputError(`${field} has no effect, because ${why}: ${or}remove the field`);
  };
  const [ofApache] = Object.keys(scenario.apache ?? {});
  if (ofApache && !apache)
    refuse(`apache.${ofApache}`, 'the brokers are simulated', 'run with --kafka, or ');
  if (scenario.fileSystem === 'ext4' && !commands && instancesOf(scenario).size === 0)
    refuse('fileSystem', 'simulated brokers always get posix');
  if (scenario.hostPath && !commands) refuse('hostPath', 'no machine has a command');
  if (scenario.startDate !== undefined && isRealTime)
    refuse('startDate', "a trial in real time has the host's date");
}
