import * as z from 'zod';
import { pickOne } from '../../../base/pick.ts';
import { throttled } from '../../../kafka/security/quota/limiter.ts';
import { kafkaKind } from '../kind.ts';
import { catchRequestsOf, machineOfPeer } from '../requests.ts';

export const throttle = kafkaKind({
  name: 'throttle',
  description:
    'throttles clients as an exceeded quota does: each response to Produce and Fetch carries `throttle_time_ms`, and the broker reads nothing from the connection for `throttleMs`. Replication is not affected',
  story: 'client requests to or from % are throttled for ~',
  harm: 'nothing',
  onClients: 'own',
  fields: { throttleMs: z.int().min(1).max(600_000).default(500) },
  generate: (random) => ({ throttleMs: pickOne([50, 500, 2_000], random) }),
  unsupported: (_, { name, role }) =>
    role === 'internal'
      ? `${name} is a dedicated controller and serves no clients: target a broker`
      : null,
  inject({ fault: { throttleMs }, machine, context }) {
    let responses = 0;
    const count = (): number => {
      responses += 1;
      return throttleMs;
    };
    const end = catchRequestsOf(machine.name, context, ({ request, handle }) => {
      const isOfNode = context.topology.nodes.includes(machineOfPeer(request.session.peer));
      if (isOfNode || !['Produce', 'Fetch'].includes(request.api.name)) return false;
      handle(throttled(request, count));
      return true;
    });
    return { end, effect: () => ({ responses }) };
  },
  messages: { responses: 'throttled % responses' },
});
