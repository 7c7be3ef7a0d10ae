import type { Roster } from '../../kafka-suite/model/roster.ts';

/** What a fault kind needs to know about a machine to decide whether it applies. */
export interface MachineProfile {
  readonly name: string;
  /**
   * `controller`: a dedicated one. `client`: a built-in client. `service`: one of the scenario's
   * `machines`.
   */
  readonly role: 'broker' | 'controller' | 'client' | 'service';
  /** All machines that run the same service, starting with this one. Otherwise only this one. */
  readonly instances: readonly string[];
}

export function profileOf(name: string, { brokers, nodes, own }: Roster): MachineProfile {
  if (nodes.includes(name))
    return { name, role: brokers.includes(name) ? 'broker' : 'controller', instances: [name] };
  const all = [...own.values()].find((machines) => machines.includes(name));
  if (all === undefined) return { name, role: 'client', instances: [name] };
  const at = all.indexOf(name);
  return { name, role: 'service', instances: [...all.slice(at), ...all.slice(0, at)] };
}

export const isNode = ({ role }: MachineProfile): boolean =>
  role === 'broker' || role === 'controller';
