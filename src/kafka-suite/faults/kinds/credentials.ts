/** Faults on the SASL credentials of a service. */
import type { MachineProfile, Topology } from '../../../harness/faults/topology.ts';
import type { ClusterTopology } from '../../model/topology.ts';
import { kafkaKind } from '../kind.ts';

const common = {
  harm: 'nothing',
  onClients: 'own',
  fields: {},
  notGenerated: 'only a service that uses SASL has credentials',
  unsupported: (_: unknown, { name, role }: MachineProfile, topology: Topology): string | null =>
    role === 'service' && !(topology as ClusterTopology).dependencies?.has(name)
      ? null
      : `${name} does not authenticate: target one of the scenario's machines`,
  messages: { sessionsExpired: 'closed % expired sessions', loginsRejected: 'rejected % logins' },
} as const;

export const expiredSessions = kafkaKind({
  ...common,
  name: 'expired-sessions',
  description:
    'ends the SASL sessions of a service early. Each of its connections is closed at its next request, and it can authenticate again at once',
  story: 'the SASL sessions of % expire',
  inject({ machine, context }) {
    const credentials = context.credentials.of(machine.name);
    const before = credentials.sessionsExpired;
    credentials.epoch += 1;
    return { end() {}, effect: () => ({ sessionsExpired: credentials.sessionsExpired - before }) };
  },
});

export const revokedCredentials = kafkaKind({
  ...common,
  name: 'revoked-credentials',
  description:
    'ends the SASL sessions of a service, and rejects its logins with SASL_AUTHENTICATION_FAILED until the fault ends',
  story: 'the credentials of % are revoked for ~',
  inject({ machine, context }) {
    const credentials = context.credentials.of(machine.name);
    const before = { ...credentials };
    credentials.epoch += 1;
    credentials.revocations += 1;
    let after = credentials;
    return {
      end() {
        credentials.revocations -= 1;
        after = { ...credentials };
      },
      effect: () => ({
        sessionsExpired: after.sessionsExpired - before.sessionsExpired,
        loginsRejected: after.loginsRejected - before.loginsRejected,
      }),
    };
  },
});
