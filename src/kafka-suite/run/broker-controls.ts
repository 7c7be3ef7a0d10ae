/** Lets the administrator start and stop brokers, and follow the committed metadata. */
import { isUp } from '../../harness/faults/controls/is-up.ts';
import type { BrokerControls } from '../activities/actors.ts';
import { topicOf } from '../model/incarnations.ts';
import type { ClusterSetting } from './setting.ts';

export function brokerControls({
  faultContext,
  cluster,
  membership,
  view,
  world,
}: ClusterSetting): BrokerControls {
  const machineOf = (broker: number) => world.machine(cluster.topology.machineOf(broker));
  return {
    changeOf: (kind, broker) => membership.changeOf(kind, broker),
    members: () =>
      cluster.nodes
        .map(({ config }) => config)
        .filter(({ nodeId, roles }) => roles.broker && membership.has(nodeId)),
    partitions: () =>
      Array.from(view.partitions.values(), ({ partition: name, replicas, adding, removing }) => {
        const topic = topicOf(name);
        return {
          topic,
          partition: Number(name.slice(topic.length + 1)),
          replicas,
          adding,
          removing,
        };
      }),
    start(broker) {
      if (membership.add(broker)) faultContext.supervisor.release(machineOf(broker));
    },
    stop(broker) {
      if (!membership.remove(broker)) return;
      faultContext.supervisor.hold(machineOf(broker));
      machineOf(broker).stop();
    },
    isUnfenced: (broker) => view.brokers.get(broker)?.fenced === false,
    isUp: (broker) => isUp(machineOf(broker)),
    unregisters(broker) {
      const { unregistered } = membership;
      if (!unregistered.has(broker))
        unregistered.set(broker, view.brokers.get(broker)?.brokerEpoch ?? -1);
    },
  };
}
