/** Rejects a scenario that sets a field which would have no effect in its trial. */

import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import { abilitiesOf } from '../../services/commands/abilities.ts';
import { instancesOf } from '../../services/context/machines.ts';
import type { KafkaOptions } from '../run/experiment.ts';
import type { Scenario } from '../scenario/scenario.ts';

/** Throws InvalidInputError if the scenario sets a field that this trial would ignore. */
export function checkFieldsInUse(
  scenario: Scenario,
  { apache, engine }: Pick<KafkaOptions, 'apache' | 'engine'>,
): void {
  const refuse = (field: string, why: string, or = ''): never => {
    throw new InvalidInputError(`${field} has no effect, because ${why}: ${or}remove the field`);
  };
  const [ofApache] = Object.keys(scenario.apache ?? {});
  if (ofApache && !apache)
    refuse(`apache.${ofApache}`, 'the brokers are simulated', 'run with --kafka, or ');
  if (scenario.fileSystem === 'ext4' && !engine && instancesOf(scenario).size === 0)
    refuse('fileSystem', 'simulated brokers always get posix');
  if (scenario.hostPath && !engine) refuse('hostPath', 'no machine has a command');
  if (scenario.startDate !== undefined && !abilitiesOf(engine).simulatesDevices)
    refuse('startDate', "a trial in real time has the host's date");
}
