/** How long Kafka keeps a service waiting, by what the brokers and its client have stated. */

import { msToMicros, secondsToMicros } from '../base/time.ts';
import type { NodeSettings } from '../kafka/config.ts';
import type { ServiceProcesses } from '../services/machines/processes.ts';
import type { Rejection, Waits } from '../services/messaging.ts';
import type { KafkaProcess } from './observe/process-state.ts';

/** Databases and HTTP clients state no timeouts, and usually take this long. */
const least: Waits = { recoveryUs: secondsToMicros(15), noticeUs: secondsToMicros(90) };

export function waitsOf({ groups }: KafkaProcess, settings: NodeSettings): Waits {
  const { brokerSessionTimeoutMs, controllerQuorumFetchTimeoutMs } = settings;
  const { controllerQuorumElectionTimeoutMs, controllerQuorumElectionBackoffMaxMs } = settings;
  const electionMs =
    controllerQuorumFetchTimeoutMs +
    controllerQuorumElectionTimeoutMs +
    controllerQuorumElectionBackoffMaxMs;
  // A JoinGroup request can wait for a whole rebalance, and then a session must run out.
  const joinsMs = [...groups.values()].map((one) => one.sessionTimeoutMs + one.rebalanceTimeoutMs);
  return {
    recoveryUs: Math.max(least.recoveryUs, msToMicros(brokerSessionTimeoutMs + electionMs)),
    noticeUs: Math.max(least.noticeUs, ...joinsMs.map(msToMicros)),
  };
}

/** The coordinator counts a member until its session expires, also if its process has ended. */
const ofLiveSession: readonly string[] = ['UNRELEASED_INSTANCE_ID', 'GROUP_MAX_SIZE_REACHED'];

export function rejectionOf(
  rejected: KafkaProcess,
  { all }: ServiceProcesses<KafkaProcess>,
  settings: NodeSettings,
): Rejection | undefined {
  if (rejected.rejection === null) return undefined;
  const { error, group, atUs } = rejected.rejection;
  const holds = (one: KafkaProcess): boolean => {
    const membership = one.groups.get(group);
    if (one.end === null || one.end.atUs > atUs || !membership?.wasAdmitted) return false;
    const isSameId = membership.instanceId === rejected.groups.get(group)?.instanceId;
    // A coordinator that takes over starts every session again.
    const heldUs = msToMicros(membership.sessionTimeoutMs) + waitsOf(one, settings).recoveryUs;
    return (
      (isSameId || error === 'GROUP_MAX_SIZE_REACHED') &&
      one.service === rejected.service &&
      atUs <= one.end.atUs + heldUs
    );
  };
  return { error, holder: ofLiveSession.includes(error) ? all.findLast(holds) : undefined };
}
