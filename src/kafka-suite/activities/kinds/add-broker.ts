import type { NodeId } from '../../../base/ids.ts';
import { planJoin } from '../../../kafka/client/admin/replica-plans.ts';
import { activityKind } from '../activity.ts';
import type { AdministratorActor } from '../actors.ts';
import { BrokerChangeSteps, brokerChangeFields, throttleWords } from '../broker-change.ts';

const kind = 'add-broker';
/** A preferred leader that is down may stay down for long. */
const electionTimeoutMs = 3_000;

export const addBroker = activityKind({
  name: kind,
  does: `\`broker\`, one of \`cluster.spareBrokers\`, starts and registers. The admin client reassigns its share of the replicas to it and elects it where it is the preferred leader. ${throttleWords}`,
  by: 'administrator',
  changesBrokers: true,
  fields: brokerChangeFields,
  generate: () => null,
  async run(activity, actor) {
    const { broker } = activity;
    const steps = new BrokerChangeSteps(activity, actor);
    actor.controls.start(broker);
    await steps.until('waiting for the broker to register', () =>
      actor.controls.isUnfenced(broker),
    );
    await steps.move(planJoin, ({ adding }) => adding.includes(broker));
    await elect(broker, actor);
    await steps.finish();
  },
});

async function elect(broker: NodeId, { admin, controls, perform }: AdministratorActor) {
  const preferred = controls.partitions().filter(({ replicas }) => replicas[0] === broker);
  for (const topic of new Set(preferred.map((one) => one.topic))) {
    const indexes = preferred.filter((one) => one.topic === topic).map((one) => one.partition);
    await perform({ kind, about: { topic, leader: broker } }, (options) =>
      admin.electPreferredLeaders(topic, indexes, { ...options, timeoutMs: electionTimeoutMs }),
    );
  }
}
