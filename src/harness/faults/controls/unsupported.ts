/** Reasons, shared by several kinds, why a fault does not apply to a machine. Each has a remedy. */
import { isNode, type MachineProfile } from '../topology.ts';

export function withoutDisk(_: unknown, machine: MachineProfile): string | null {
  const { name, role } = machine;
  return role === 'client'
    ? `${name} is a built-in client and stores nothing on disk: target a broker or one of your machines`
    : null;
}

/** For kinds that partition the instances of a service from each other. */
export function withoutInstances(least: number, machine: MachineProfile): string | null {
  const { name, role, instances } = machine;
  if (isNode(machine) || instances.length >= least) return null;
  return role === 'client'
    ? `${name} is a built-in client and talks only to brokers: use isolate or link-partition`
    : `it needs at least ${least} instances of the service, and ${name} has ${instances.length}: raise count, or use isolate`;
}
