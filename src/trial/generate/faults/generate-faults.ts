/** All faults that a seed generates for `faults.random`. */

import type { RandomSource } from '../../../host/random.ts';
import { loadMachine } from '../../../kafka-services/load/load.ts';
import type { Guarantees } from '../../../kafka-suite/config/guarantees.ts';
import { partitionError } from '../../../kafka-suite/faults/kinds/partition-error.ts';
import { type Fault, kindOf } from '../../faults/registry.ts';
import { isOfContent } from '../../scenario/content-targets.ts';
import { castOf } from '../../scenario/machines.ts';
import { hasCluster } from '../../scenario/no-cluster.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { generateContentFaults } from './content.ts';
import { fitFault } from './fit.ts';
import { withLongOutage } from './long-outage.ts';
import { generatePartitionErrors } from './partition-errors.ts';
import { Generation } from './patterns.ts';
import { scheduleFaults } from './schedule.ts';

export function generateFaults(
  scenario: Scenario,
  guarantees: Guarantees,
  random: RandomSource,
): readonly Fault[] {
  if (!hasCluster(scenario)) return generateContentFaults(scenario, random.stream('faults'));
  const config = scenario.faults.random!;
  if (config.kinds.some(isOfContent(scenario))) {
    const kinds = config.kinds.filter((name) => !isOfContent(scenario)(name));
    const targets = config.targets?.filter((target) => target !== loadMachine);
    const faults = { ...scenario.faults, random: { ...config, kinds, targets } };
    const others = generateFaults({ ...scenario, faults }, guarantees, random);
    return [...others, ...generateContentFaults(scenario, random.stream('content'))];
  }
  const kinds = config.kinds.filter((name) => name !== partitionError.name);
  const others = { ...scenario, faults: { ...scenario.faults, random: { ...config, kinds } } };
  const errors =
    kinds.length === config.kinds.length
      ? []
      : generatePartitionErrors(scenario, random.stream('partition-errors'));
  if (kinds.length === 0) return errors;
  const generate = (stream: string): Generation =>
    new Generation(others, guarantees, random.stream(stream));
  const faults = [...generate('faults').all(), ...errors];
  // Only `swarm` scenarios, whose configuration is random, get their faults adjusted below. Any
  // other scenario sets the durations and targets of its faults itself.
  if (!scenario.swarm) return faults;
  const { chaosMs } = scenario.phases;
  const isOutage = (fault: Fault): boolean =>
    fault.when === undefined && kindOf(fault, scenario.faults.kinds).unseats === true;
  const outlasting = withLongOutage(faults, isOutage, chaosMs, random.stream('long-outage'));
  const scheduled = scheduleFaults([...outlasting, ...generate('handovers').handovers()], others);
  const cast = castOf(scenario);
  return [...scheduled, ...generate('causes').causes(scheduled)].map((fault) =>
    fitFault(fault, scenario, cast),
  );
}
