import * as z from 'zod';
import { pickOne } from '../../../base/pick.ts';
import { counterparts } from '../../../harness/faults/controls/link-sets.ts';
import type { ActiveFault } from '../../../harness/faults/kind.ts';
import type { MachineProfile } from '../../../harness/faults/topology.ts';
import type { RandomStream } from '../../../host/random.ts';
import type { AnswerLoss } from '../../../sim/node.ts';
import type { ClusterFaultContext } from '../context.ts';
import { apiName, wordsByApi } from '../fields.ts';
import { kafkaKind } from '../kind.ts';
import { type Catcher, catchRequestsOf, machineOfPeer, unanswered } from '../requests.ts';
import { withoutApi } from '../unsupported.ts';

const recipients = ['nodes', 'clients', 'everybody'] as const;
const api = apiName.optional();
const count = z.int().min(1).max(1_000).default(1);
const to = z.enum(recipients).default('clients');

interface Selection {
  readonly api?: string | undefined;
  readonly to: (typeof recipients)[number];
}

export const lostResponse = kafkaKind({
  name: 'lost-response',
  description:
    'drops the next `responses` responses after the request was handled, and resets the connection. ' +
    'A node loses those that it sends `to` `nodes`, `clients` or `everybody`. A client or service ' +
    'also loses those to its own requests. `api` limits it to one Kafka API',
  story: 'responses to or from % are lost after the request was handled',
  harm: 'nothing',
  onClients: 'own',
  onRequests: 'loses',
  unsupported: (fault: Selection, machine: MachineProfile): string | null =>
    machine.role === 'internal' && fault.to === 'clients'
      ? `${machine.name} is a dedicated controller and serves no clients: set to: 'nodes'`
      : withoutApi(fault, machine),
  messages: {
    answersLost: 'lost % responses, and reset their connections',
    ...wordsByApi((name) => `lost % ${name} responses`),
  },
  fields: { api, responses: count, to },
  generate,
  inject: ({ fault, machine, context }) => lose(fault, fault.responses, machine.name, context),
});

function generate(
  random: RandomStream,
  aimedAt?: string,
): { responses: number; to: Selection['to'] } {
  const responses = 1 + random.int(pickOne([1, 5, 30], random));
  const to = pickOne(recipients, random);
  // The API already determines who sends the request.
  return { responses, to: aimedAt === undefined ? to : 'everybody' };
}

function lose(
  { api, to }: Selection,
  left: number,
  name: string,
  context: ClusterFaultContext,
): ActiveFault {
  const isClient = !context.topology.nodes.includes(name);
  const sent: AnswerLoss = { peers: new Set(counterparts(name, to, context)), left, lost: 0 };
  const received: AnswerLoss = { peers: new Set([name]), left, lost: 0 };
  const effect = () => ({ [api ?? 'answersLost']: sent.lost + received.lost });
  if (api !== undefined)
    return { end: catchRequestsOf(name, context, losing(api, isClient ? received : sent)), effect };
  const lossesOf = (machine: string) => context.world.network.node(machine)?.answerLosses;
  const servers = isClient ? counterparts(name, 'everybody', context) : [];
  lossesOf(name)?.add(sent);
  for (const server of servers) lossesOf(server)?.add(received);
  return {
    end() {
      lossesOf(name)?.delete(sent);
      for (const server of servers) lossesOf(server)?.delete(received);
    },
    effect,
  };
}

/** The network knows no APIs, so these responses are dropped in the node that sends them. */
const losing =
  (api: string, loss: AnswerLoss): Catcher =>
  (arrival) => {
    const { request, handle } = arrival;
    if (request.api.name !== api || loss.left === 0) return false;
    if (!loss.peers.has(machineOfPeer(request.session.peer))) return false;
    loss.left--;
    const drop = (): void => {
      loss.lost++;
      request.disconnect();
    };
    handle(unanswered(arrival, drop));
    return true;
  };
