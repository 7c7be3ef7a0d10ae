/** When the end of a trial waits for longer than `catchUpWithinMs`. */

import type { Micros } from '../../base/ids.ts';
import { secondsToMicros } from '../../base/time.ts';
import { FlowCheck } from '../../services/checks/flow/check.ts';
import type { ServiceContext } from '../../services/context/context.ts';
import { isHang } from '../../services/faults/actions.ts';
import { StoredRecords } from '../../services/recovery/stored.ts';
import { serviceMakesProgress } from '../checks/properties.ts';
import type { KafkaServices } from '../services.ts';
import type { Lapse } from './lapses.ts';

const pollsWithinUs = secondsToMicros(65);

/** The longest wait for a service. One that states its `catchUpWithinMs` gets no more than that. */
export function patienceOf({ context, recovery }: KafkaServices, service: string): Micros {
  if (recovery.hasRunOut || context.machines[service]!.catchUpWithinMs !== undefined) return 0;
  return context.findings.isRelaxed(serviceMakesProgress, service) ? 0 : recovery.withinUs;
}

/**
 * Whether to wait for missing instances after the catch-up. The wait is left out, with a gap, if it
 * would give a required output more time than the hard limit of their service.
 */
export function mayAwaitInstances(services: KafkaServices): boolean {
  const { context, flows, recovery } = services;
  const { findings, isolated } = context;
  const isPastLimit = ({ service }: Lapse): boolean =>
    patienceOf(services, service) === 0 &&
    flows.some(
      (flow) =>
        !findings.isRelaxed(flow.properties[0]!, service) && isolated(flow, () => flow.isWaiting()),
    );
  const missing = recovery.missingInstances;
  if (missing.length === 0 || !missing.every(isPastLimit)) return true;
  for (const { name } of missing) {
    const message = `${name} was missing when catchUpWithinMs ran out`;
    findings.warnings.add('recovery-not-checked', name, message);
  }
  return false;
}

export const hasOpenHang = ({ disturbances, now }: ServiceContext): boolean =>
  disturbances(now(), now()).some(({ kind }) => isHang(kind));

/** Whether a missing output can still come: from a call, from a topic, or from a store. */
export function mayStillArrive({ context, flows, readers }: KafkaServices): boolean {
  const logs = context.logs();
  const hasUncommitted = readers.some(({ group, isShared, partitions }) =>
    partitions.some(
      (one) =>
        group !== null &&
        !isShared &&
        Math.max(0, context.committedOffset(group, one)) < logs(one).readableEnd,
    ),
  );
  if (hasUncommitted || hasOpenHang(context)) return true;
  const stored = new StoredRecords(context);
  const missing = flows.flatMap((one) => (one instanceof FlowCheck ? one.missing : []));
  return (
    stored.isPolled(context.now() - pollsWithinUs) ||
    missing.some((id) => stored.placeOf(id) !== null)
  );
}
