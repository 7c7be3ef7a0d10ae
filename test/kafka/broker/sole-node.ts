/** Node 1 as the only broker, with an ear on what it asks of its controller. */
import { checkedLine } from '../../../src/kafka/log/durable-file.ts';
import { brokerRegistrationApi } from '../../../src/kafka/protocol/apis/62-broker-registration.ts';
import type { Api } from '../../../src/kafka/protocol/schema.ts';
import type { Intercept, Request } from '../../../src/kafka/rpc/contract.ts';
import { type ClusterOptions, TestCluster } from './cluster.ts';
import { Files } from './damage.ts';

export const segment = 'data/orders-0/00000000000000000000.log';

const isOf = <A extends Api>(api: A, request: Request): request is Request<A> =>
  request.api.key === api.key && request.session.listener === 'controller';

/** It serves, and has a record in `orders-0`. */
export async function soleNode(options: ClusterOptions = {}) {
  const requests: Request[] = [];
  const passOn: Intercept = (request, handle) => handle(request);
  let intercept = passOn;
  const cluster = new TestCluster({
    brokers: [1],
    ...options,
    intercept(request, handle) {
      requests.push(request);
      intercept(request, handle);
    },
  });
  await cluster.allBrokersLive();
  await cluster.createTopic('orders', 1, 1);
  await cluster.produce(await cluster.leaderOf('orders', 0), 'orders', 0, ['a']);
  const machine = cluster.machine(1);
  const files = new Files(machine.disk);
  const asked = <A extends Api>(api: A) => requests.filter((one) => isOf(api, one));
  const registered = cluster.observations.find((one) => one.kind === 'broker-committed');
  return {
    cluster,
    machine,
    files,
    asked,
    epoch: registered?.brokerEpoch,

    /** From now on `answer` stands in for the controller's handler of this API. */
    divert<A extends Api>(api: A, answer: (request: Request<A>) => void): void {
      intercept = (request, handle) => (isOf(api, request) ? answer(request) : handle(request));
    },

    async stop(): Promise<void> {
      const exits = cluster.exits.length;
      machine.stop();
      await cluster.until('the exit', () => cluster.exits.length > exits);
    },

    /** Starts it; the epoch that its registration claims to continue. */
    async claimAtStart(): Promise<number | undefined> {
      const count = asked(brokerRegistrationApi).length;
      cluster.start(1);
      await cluster.until('a registration', () => asked(brokerRegistrationApi).length > count);
      return asked(brokerRegistrationApi)[count]?.body.previousBrokerEpoch;
    },

    /** What the mark of a clean shutdown says; null without one. */
    markedEpoch(directory = 'data'): number | null {
      const bytes = files.bytes(`${directory}/.kafka_cleanshutdown`);
      return bytes && JSON.parse(checkedLine(new TextDecoder().decode(bytes)) ?? '').brokerEpoch;
    },
  };
}
