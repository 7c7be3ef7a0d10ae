/** By which settings a topic works on a broker that has it, whoever has set them. */
import type { NodeId } from '../../../../base/ids.ts';
import { configResource } from '../../../../kafka/metadata/config-def.ts';
import { smallSegments, topicConfigs } from '../../../../kafka/metadata/topic-configs.ts';
import { describeConfigsApi } from '../../../../kafka/protocol/apis/32-describe-configs.ts';
import { errorCode, errorName } from '../../../../kafka/protocol/errors.ts';
import { topicOf } from '../../../model/incarnations.ts';
import { plainSetting } from '../../controller/wrong-setting.ts';
import { differences, isOrdinary, type Question, type Truth } from './question.ts';

export const whichSettingsHold: Question = async ({ ask, brokers }, truth) => {
  const found = brokers.map(async (broker) => {
    const state = [...truth.view.partitions.values()].find(
      (one) => isOrdinary(one) && one.replicas.includes(broker),
    );
    if (state === undefined) return [];
    const topic = topicOf(state.partition);
    const another = String(brokers.find((id) => id !== broker) ?? 0);
    const resources = [
      { resourceType: configResource.topic, resourceName: topic },
      { resourceType: configResource.topic, resourceName: 'not-there' },
      { resourceType: configResource.broker, resourceName: another },
    ].map((one) => ({ ...one, configurationKeys: null }));
    const { results } = await ask(broker, describeConfigsApi, { resources });
    const [ofTopic, ...others] = results;
    const values = new Map(ofTopic?.configs.map(({ name, value }) => [name, value]));
    const used = usedBy(truth, broker, state.partition);
    const told = new Map<string, string>();
    const is = new Map<string, string>();
    for (const { name, setting } of topicConfigs) {
      // Where it is set it counts in place of `segment.bytes`, and nowhere else.
      if (setting === null || name === smallSegments) continue; // no case
      if (name === 'segment.bytes' && values.get(smallSegments)) continue; // no case
      told.set(`${name} of ${topic}`, plainSetting(values.get(name) ?? ''));
      if (used !== null) is.set(`${name} of ${topic}`, plainSetting(String(used[setting])));
    }
    for (const { errorCode: code, resourceName } of others)
      told.set(`the settings of ${resourceName}`, errorName(code));
    is.set('the settings of not-there', errorName(errorCode.unknownTopicOrPartition));
    is.set(`the settings of ${another}`, errorName(errorCode.invalidRequest));
    return used === null ? [] : differences(broker, told, is);
  });
  return (await Promise.all(found)).flat();
};

function usedBy({ copies }: Truth, broker: NodeId, partition: string) {
  const inUse = [...(copies.of(broker)?.settings.values() ?? [])];
  return inUse.findLast(({ plainName }) => plainName === partition)?.partition ?? null;
}
