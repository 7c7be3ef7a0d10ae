import * as z from 'zod';
import type { MachineProfile, Topology } from '../../harness/faults/topology.ts';
import { kindWith } from '../../services/faults/kind.ts';
import type { ServiceTrial } from '../../services/machines/trial.ts';

function unsupported(
  _: unknown,
  { name, role }: MachineProfile,
  topology: Topology,
): string | null {
  const { databases = new Set(), dependencies } = topology as Topology;
  const isService = role === 'service' && !dependencies?.has(name);
  if (databases.has(name) || (isService && databases.size > 0)) return null;
  return `${name} has no SQL commits: target a postgres() or mysql() machine`;
}

export const lostCommitResponse = kindWith<ServiceTrial['faultContext']>()({
  name: 'lost-commit-response',
  description:
    'the next `responses` SQL transactions that write are committed, and their connections are reset before the response. The target is a SQL database, or a service that uses one',
  story: 'responses to SQL commits on % are lost',
  harm: 'nothing',
  onClients: 'own',
  notGenerated: 'it needs a database',
  fields: { responses: z.int().min(1).max(1_000).default(1) },
  unsupported,
  inject({ fault, machine, context: { commitLosses } }) {
    const loss = { machine: machine.name, left: fault.responses };
    commitLosses.add(loss);
    return {
      end: () => void commitLosses.delete(loss),
      effect: () => ({ responsesLost: fault.responses - loss.left }),
    };
  },
  messages: { responsesLost: 'lost the responses to % commits' },
});

export const slowCommit = kindWith<ServiceTrial['faultContext']>()({
  name: 'slow-commit',
  description:
    'one in `oneIn` SQL transactions that write stays open for `holdMs` before it commits, while others continue. The target is a SQL database, or a service that uses one',
  story: 'SQL commits on % are delayed',
  harm: 'nothing',
  onClients: 'own',
  notGenerated: 'it needs a database',
  fields: {
    oneIn: z.int().min(1).max(1_000).default(4),
    holdMs: z.int().min(1).max(600_000).default(1_000),
  },
  unsupported,
  inject({ fault: { oneIn, holdMs }, machine, context: { commitDelays } }) {
    const delay = { machine: machine.name, oneIn, holdMs, held: 0 };
    commitDelays.add(delay);
    return {
      end: () => void commitDelays.delete(delay),
      effect: () => ({ commitsHeld: delay.held }),
    };
  },
  messages: { commitsHeld: 'delayed % commits' },
});
