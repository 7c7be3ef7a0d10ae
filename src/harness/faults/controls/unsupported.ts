/** Reasons, shared by several kinds, why a fault does not apply to a machine. Each has a remedy. */
import { isNode, type MachineProfile } from '../topology.ts';

export function withoutDisk(_: unknown, { name, role }: MachineProfile): string | null {
  return role === 'client'
    ? `${name} is a built-in client and stores nothing on disk: target a broker or one of your machines`
    : null;
}

/** For kinds that damage the files selected by `of`. */
export function withoutFiles(
  fault: { readonly of: string },
  machine: MachineProfile,
): string | null {
  const { name, role } = machine;
  if (role === 'controller' && fault.of === 'records')
    return `${name} is a dedicated controller and stores no records: set of: 'metadata'`;
  if (role === 'service' && fault.of === 'metadata')
    return `${name} has no metadata log: set of: 'anything'`;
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
  /^(Produce|ListOffsets|FindCoordinator|Heartbeat|InitProducerId|Offset.*)$|Group|Txn/;

/** For kinds that act on the requests of one API. */
export function withoutApi(
  { api }: { readonly api?: string | undefined },
  machine: MachineProfile,
): string | null {
  const { name, role } = machine;
  if (api === undefined) return null;
  if (role === 'controller' && servedByBrokers.test(api))
    return `${name} is a dedicated controller and receives no ${api} requests: target a broker, or set api to BrokerHeartbeat, Fetch or Vote`;
  if (!isNode(machine) && betweenNodes.has(api))
    return `${name} is a client and sends no ${api} requests: set api to a client API such as Produce or OffsetCommit`;
  return null;
}

/** For kinds that partition the instances of a service from each other. */
export function withoutInstances(least: number, machine: MachineProfile): string | null {
  const { name, role, instances } = machine;
  if (isNode(machine) || instances.length >= least) return null;
  return role === 'client'
    ? `${name} is a built-in client and talks only to brokers: use isolate or link-partition`
    : `it needs at least ${least} instances of the service, and ${name} has ${instances.length}: raise count, or use isolate`;
}
