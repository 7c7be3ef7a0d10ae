/** Reasons why a fault on files or requests does not apply to a machine. Each has a remedy. */

import { withoutDisk } from '../../harness/faults/controls/unsupported.ts';
import type { MachineProfile } from '../../harness/faults/topology.ts';
import { isNode } from '../../harness/faults/topology.ts';

/** For kinds that damage the files selected by `of`. */
export function withoutFiles(
  fault: { readonly of: string },
  machine: MachineProfile,
): string | null {
  const { name, role } = machine;
  if (role === 'internal' && fault.of === 'records')
    return `${name} is a dedicated controller and stores no records: set of: 'metadata'`;
  if (role === 'service' && fault.of === 'metadata')
    return `${name} has no metadata log: set of: 'anything'`;
  if (machine.isReal)
    return `${name} is a real process, whose synced bytes cannot be damaged: use read-error or power-loss`;
  return withoutDisk(fault, machine);
}

const betweenNodes = new Set([
  'AllocateProducerIds',
  'AlterPartition',
  'AssignReplicasToDirs',
  'BeginQuorumEpoch',
  'BrokerHeartbeat',
  'BrokerRegistration',
  'ControllerRegistration',
  'EndQuorumEpoch',
  'Envelope',
  'FetchSnapshot',
  'Vote',
]);

const servedByBrokers =
  /^(Produce|ListOffsets|FindCoordinator|Heartbeat|InitProducerId|Offset.*)$|Group|Txn|Share/;

/** For kinds that act on the requests of one API. */
export function withoutApi(
  { api }: { readonly api?: string | undefined },
  machine: MachineProfile,
): string | null {
  const { name, role } = machine;
  if (api === undefined) return null;
  if (role === 'internal' && servedByBrokers.test(api))
    return `${name} is a dedicated controller and receives no ${api} requests: target a broker, or set api to BrokerHeartbeat, Fetch or Vote`;
  if (!isNode(machine) && betweenNodes.has(api))
    return `${name} is a client and sends no ${api} requests: set api to a client API such as Produce or OffsetCommit`;
  return null;
}
