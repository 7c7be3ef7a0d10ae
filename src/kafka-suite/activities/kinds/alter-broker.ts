import * as z from 'zod';
import { pickOne } from '../../../base/pick.ts';
import { activityKind } from '../activity.ts';

/** What topics without a value of their own follow, at once. */
const choices: Readonly<Record<string, readonly (string | null)[]>> = {
  'log.index.interval.bytes': ['1', '256', '4096', null],
  'log.flush.interval.messages': ['1', '10', null],
  'log.roll.ms': ['1000', '10000', null],
  'log.message.timestamp.type': ['CreateTime', 'LogAppendTime', null],
  'num.io.threads': ['4', '16', null],
};

export const alterBroker = activityKind({
  name: 'alter-broker',
  does: 'the admin client sets `configs` on `broker`, or on all brokers if it is empty. A null value deletes the setting',
  by: 'administrator',
  fields: {
    broker: z
      .string()
      .regex(/^[0-9]{0,4}$/, 'expected a broker id, or an empty string for all brokers')
      .default(''),
    configs: z.record(z.string(), z.string().nullable()),
  },
  generate(random, { brokers }) {
    const config = pickOne(Object.keys(choices), random);
    const broker = random.int(2) === 0 ? '' : String(1 + random.int(brokers));
    return { broker, configs: { [config]: pickOne(choices[config]!, random) } };
  },
  consequences: ({ configs }) => ({ configures: { topic: null, configs } }),
  async run({ broker, configs }, { admin, brokers, perform }) {
    if (broker !== '' && !brokers.some(({ id }) => id === Number(broker))) return;
    await perform(
      {
        kind: 'alter-broker',
        about: { broker, configs },
        change: { does: 'configure', resource: 'broker', name: broker, configs },
      },
      (options) => admin.alterConfigs({ type: 'broker', name: broker }, configs, options),
    );
  },
});
