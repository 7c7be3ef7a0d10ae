/** How long Kafka keeps a service waiting, by what the brokers and its client have stated. */

import type { Micros } from '../base/ids.ts';
import { msToMicros, secondsToMicros } from '../base/time.ts';
import type { NodeSettings } from '../kafka/config.ts';
import type { Rejection, Waits } from '../services/context/messaging.ts';
import type { KafkaContext } from './context.ts';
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

/** Until when a coordinator can count a process as a member, although it ended at `endUs`. */
export function heldUntilUs(context: KafkaContext, ended: KafkaProcess, endUs: Micros): Micros {
  const { messaging, now } = context;
  const { noticeUs, recoveryUs } = context.messaging.waitsOf(ended);
  const heldUs = msToMicros(ended.sessionMs ?? 0) + recoveryUs;
  // The session of a member that waits in a JoinGroup request starts with the response.
  const joinsUs = [...ended.groups.values()].map((one) =>
    one.isJoining ? endUs + noticeUs : one.joinResponseUs,
  );
  let untilUs = Math.max(endUs, ...joinsUs) + heldUs;
  // A coordinator that takes over starts every session again.
  const faults = context.disturbances(endUs, now()).toSorted((a, b) => a.fromUs - b.fromUs);
  for (const { machines, fromUs, toUs } of faults)
    if (fromUs <= untilUs && machines.some(messaging.isServer))
      untilUs = Math.max(untilUs, Math.min(toUs, now()) + heldUs);
  return untilUs;
}

/** The coordinator counts a member until its session expires, also if its process has ended. */
const ofLiveSession: readonly string[] = ['UNRELEASED_INSTANCE_ID', 'GROUP_MAX_SIZE_REACHED'];

export function rejectionOf(context: KafkaContext, rejected: KafkaProcess): Rejection | undefined {
  if (rejected.rejection === null) return undefined;
  const { error, group, atUs } = rejected.rejection;
  const holds = (one: KafkaProcess): boolean => {
    const membership = one.groups.get(group);
    if (one.end === null || one.end.atUs > atUs || !membership?.wasAdmitted) return false;
    const isSameId = membership.instanceId === rejected.groups.get(group)?.instanceId;
    return (
      (isSameId || error === 'GROUP_MAX_SIZE_REACHED') &&
      one.service === rejected.service &&
      atUs <= heldUntilUs(context, one, one.end.atUs)
    );
  };
  const { all } = context.observer.processes;
  return { error, holder: ofLiveSession.includes(error) ? all.findLast(holds) : undefined };
}
