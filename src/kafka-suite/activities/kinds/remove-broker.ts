import { planDrain } from '../../../kafka/client/admin/replica-plans.ts';
import { ClientError } from '../../../kafka/client/errors.ts';
import { errorCode } from '../../../kafka/protocol/errors.ts';
import { activityKind } from '../activity.ts';
import { BrokerChangeSteps, brokerChangeFields, throttleWords } from '../broker-change.ts';

const kind = 'remove-broker';

export const removeBroker = activityKind({
  name: kind,
  does: `the admin client reassigns all replicas of \`broker\` to the others. The broker then shuts down and is unregistered (UnregisterBroker). It must not be a controller. ${throttleWords}`,
  by: 'administrator',
  changesBrokers: true,
  fields: brokerChangeFields,
  generate: () => null,
  async run(activity, actor) {
    const { broker } = activity;
    const { admin, controls, perform } = actor;
    const steps = new BrokerChangeSteps(activity, actor);
    const drain = () => steps.move(planDrain, ({ replicas }) => replicas.includes(broker));
    await drain();
    controls.stop(broker);
    await steps.until('waiting for the broker to stop', () => !controls.isUp(broker));
    controls.unregisters(broker);
    await steps.until('unregistering the broker', () =>
      perform({ kind, about: { broker, step: 'unregister' } }, (options) =>
        admin.unregisterBroker(broker, options).catch(unlessUnregistered),
      ),
    );
    // The controller may have placed a new partition on it for as long as it was registered.
    await drain();
    await steps.finish();
  },
});

/** An earlier call may have succeeded without a response. */
function unlessUnregistered(error: unknown): void {
  if (!(error instanceof ClientError) || error.code !== errorCode.brokerIdNotRegistered)
    throw error;
}
