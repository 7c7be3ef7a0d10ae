/**
 * Finds real processes that the trial's environment hindered, by hiding a host file or by starting
 * the clock at too early a date. A scenario setting can fix either.
 */

import { hasWorked } from '../../services/checks/works.ts';
import type { Experiment } from '../run/experiment.ts';

/** How TLS and JWT libraries report that their input was issued after the present date. */
const notYetValid =
  /not.?yet.?valid|not valid (yet|before|until)|before issued|ImmatureSignature|jwt not active/i;

/**
 * Returns a message with cause and remedy for each service that needed a hidden host file, or a
 * later date on its clock. Programs probe for many files that they do not need, so a path that was
 * only looked up counts only if the service never worked. Call it after the processes have ended.
 */
export function deniedByTrial({ services, commands, scenario }: Experiment): Map<string, string> {
  const denied = new Map<string, string>();
  if (!services || !commands) return denied;
  const byService = Map.groupBy(services.context.processes.all, ({ service }) => service);
  for (const [service, own] of byService) {
    const output = own.flatMap((one) => one.output.map(({ text }) => text));
    const { need, message } = commands.deniedPaths.get(service) ?? {};
    const counts =
      need === 'certain' ||
      (need === 'shared' && scenario.sharedFiles === undefined) ||
      (need === 'possible' && !own.some(hasWorked));
    if (counts) denied.set(service, `${message}. Its last output: ${output.at(-1) ?? 'none'}`);
    const isOnDefaultDate = commands.can.simulatesDevices && scenario.startDate === undefined;
    const early = isOnDefaultDate && output.find((line) => notYetValid.test(line));
    if (early)
      denied.set(
        service,
        `${service} printed "${early}", and its clock starts on 2026-01-01: set startDate in the scenario to a day on which it is valid, such as tomorrow's date`,
      );
  }
  return denied;
}
