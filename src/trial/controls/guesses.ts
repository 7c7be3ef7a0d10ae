/** A service that fails without any fault is not blamed for a value that `init` made up. */

import { addressOfUrl } from '../../dependencies/registry.ts';
import type { BaseViolation } from '../../harness/check/check.ts';
import {
  serviceKeepsUp,
  serviceMakesProgress,
  serviceRuns,
  serviceStops,
} from '../../kafka-services/checks/properties.ts';
import { rowsEndOf, targetOf } from '../../kafka-services/load/load.ts';
import type { FinishedTrial } from '../run/experiment.ts';
import type { Scenario } from '../scenario/scenario.ts';

const guessedStubs = ({ stubs = {} }: Scenario): string[] =>
  Object.keys(stubs).filter((url) => (stubs[url] as { guessed?: boolean }).guessed);

export const hasGuesses = (scenario: Scenario): boolean =>
  guessedStubs(scenario).length > 0 ||
  scenario.load.some(({ guessed }) => guessed) ||
  Object.values(scenario.machines).some(({ guessed }) => guessed === true || guessed?.length);

/** Whether the control has the violation too, or the service does not work there at all. */
export const recursIn = (
  { facts }: FinishedTrial,
  { property, services }: Pick<BaseViolation, 'property' | 'services'>,
): boolean =>
  (facts.violations ?? []).some(
    (one) =>
      [property, serviceRuns.name, serviceMakesProgress.name].includes(one.property) &&
      one.services.some((service) => services.includes(service)),
  );

/**
 * Whether a service that fell behind in the trial also fell behind in this control. The control may
 * still pass, because its load ends after the trial's last input.
 */
export const lagsIn = (
  { experiment }: FinishedTrial,
  { property, services }: Pick<BaseViolation, 'property' | 'services'>,
): boolean =>
  (property === serviceMakesProgress.name || property === serviceKeepsUp.name) &&
  services.some((service) => experiment.services?.lagged.has(service));

/** The guesses that reached the services of a violation in the control; null if none did. */
export function guessBehind(control: FinishedTrial, violation: BaseViolation): string | null {
  // No input keeps a process from handling SIGTERM.
  if (violation.property === serviceStops.name) return null;
  // The first service that keeps exiting ends the control, before the others are reported.
  const exitsToo =
    violation.property === serviceRuns.name &&
    control.experiment.observer.processes.all.some(
      (one) => one.hasFailed && violation.services.includes(one.service),
    );
  if (!exitsToo && !recursIn(control, violation)) return null;
  const { scenario, history, observer } = control.experiment;
  const { services } = violation;
  const own = history.observed.events.filter((one) =>
    services.includes(observer.processes.of(one)?.service ?? ''),
  );
  const hosts = new Set(
    own.flatMap((one) => (one.is === 'http' ? addressOfUrl(one.url).host : [])),
  );
  const hadInput = own.some(({ is }) => is === 'delivery' || is === 'request');
  const guesses = [
    ...guessedStubs(scenario).flatMap((url) =>
      hosts.has(addressOfUrl(url).host) ? `the response of ${url}` : [],
    ),
    ...scenario.load.flatMap((one) =>
      one.guessed && (hadInput || rowsEndOf(one)) ? `the input for ${targetOf(one)}` : [],
    ),
    ...services.flatMap((one) => {
      const { guessed = [] } = scenario.machines[one] ?? {};
      return guessed === true ? `the settings of ${one}` : guessed;
    }),
  ];
  if (guesses.length === 0) return null;
  const what = violation.definition.say(violation.about as never);
  return `${what}. That needs no fault, and rests on guessed values: ${guesses.join(', ')}. Correct or confirm them, and remove their \`guessed\` from the scenario`;
}
