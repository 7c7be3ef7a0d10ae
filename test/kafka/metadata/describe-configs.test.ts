import { describe, expect, it } from 'vitest';
import {
  defaultNodeSettings,
  defaultTopicSettings,
  type NodeSettings,
} from '../../../src/kafka/config.ts';
import {
  anyNodeWith,
  brokerConfigs,
  brokerConfigsProblem,
} from '../../../src/kafka/metadata/broker-configs.ts';
import { canonical } from '../../../src/kafka/metadata/config-def.ts';
import {
  type ConfigEntry,
  describeAllBrokers,
  describeBroker,
  describeClientMetrics,
  describeGroup,
  describeTopicConfigs,
  describeTopicValues,
} from '../../../src/kafka/metadata/describe-configs.ts';
import { clientMetricsConfigs, groupConfigs } from '../../../src/kafka/metadata/group-configs.ts';
import { MetadataImage } from '../../../src/kafka/metadata/image.ts';

const settings: NodeSettings = {
  ...defaultNodeSettings,
  topicDefaults: { ...defaultTopicSettings, minInsyncReplicas: 2 },
};
const node = { ...anyNodeWith(settings), nodeId: 1, dataDirectory: 'data' };

const named = (entries: readonly ConfigEntry[], name: string) =>
  entries.find((each) => each.name === name);

function imageWith(...sets: [type: number, resource: string, name: string, value: string][]) {
  const image = new MetadataImage();
  for (const [resourceType, resourceName, name, value] of sets) {
    const body = { resourceType, resourceName, name, value };
    image.apply({ type: 'config', body }, image.appliedOffset + 1);
  }
  return image;
}

describe('describing a topic', () => {
  it('tells value and source: the topic, the node’s configuration, Kafka’s default', () => {
    const entries = describeTopicValues(
      new MetadataImage(),
      new Map([['retention.ms', ' 5 ']]),
      node,
    );
    expect(named(entries, 'retention.ms')).toMatchObject({
      value: '5',
      configSource: 1,
      configType: 5,
      synonyms: [{ name: 'retention.ms', value: '5', source: 1 }],
    });
    expect(named(entries, 'min.insync.replicas')).toMatchObject({
      value: '2',
      configSource: 4,
      configType: 3,
      synonyms: [
        { name: 'min.insync.replicas', value: '2', source: 4 },
        { name: 'min.insync.replicas', value: '1', source: 5 },
      ],
    });
    expect(named(entries, 'segment.bytes')).toMatchObject({
      value: '1073741824',
      configSource: 5,
      synonyms: [{ name: 'log.segment.bytes', value: '1073741824', source: 5 }],
    });
    expect(named(entries, 'flush.ms')).toMatchObject({
      value: '9223372036854775807',
      configSource: 5,
      synonyms: [],
    });
  });

  it('tells all 33 that Kafka tells, and the one for tests where it is set', () => {
    expect(describeTopicConfigs(new MetadataImage(), 'orders', node)).toHaveLength(33);
    const image = imageWith([2, 'orders', 'internal.segment.bytes', '100']);
    expect(describeTopicConfigs(image, 'orders', node)).toHaveLength(34);
  });

  it('tells what stands behind a value, the nearest first', () => {
    const image = imageWith(
      [4, '', 'log.retention.ms', '7000'],
      [4, '1', 'log.retention.ms', '8000'],
      [2, 'orders', 'retention.ms', '5'],
    );
    const { synonyms } = named(describeTopicConfigs(image, 'orders', node), 'retention.ms') ?? {};
    expect(synonyms).toEqual([
      { name: 'retention.ms', value: '5', source: 1 },
      { name: 'log.retention.ms', value: '8000', source: 2 },
      { name: 'log.retention.ms', value: '7000', source: 3 },
      { name: 'log.retention.hours', value: '168', source: 5 },
    ]);
  });
});

describe('describing a broker', () => {
  const entries = describeBroker(new MetadataImage(), node);

  it('tells the types that Kafka has', () => {
    const typeOf = (name: string) => named(entries, name)?.configType;
    expect([
      typeOf('num.partitions'),
      typeOf('replica.lag.time.max.ms'),
      typeOf('auto.create.topics.enable'),
      typeOf('log.cleaner.min.cleanable.ratio'),
      typeOf('log.cleanup.policy'),
      typeOf('broker.rack'),
    ]).toEqual([3, 5, 1, 6, 7, 2]);
  });

  it('tells the id by its old name too, which −1 leaves open', () => {
    expect(named(entries, 'broker.id')).toMatchObject({
      value: String(node.nodeId),
      synonyms: [{ source: 4 }, { value: '-1', source: 5 }],
    });
  });

  it('tells what can be altered while it runs', () => {
    const readOnly = (name: string) => named(entries, name)?.readOnly;
    expect(readOnly('log.retention.ms')).toBe(false);
    expect(readOnly('num.partitions')).toBe(true);
  });

  it('tells what the node is, and where it and the voters are reached', () => {
    const voters = [1, 2].map((nodeId) => ({ nodeId, host: `v${nodeId}`, port: 9093 }));
    const roles = { broker: true, controller: false };
    const broker = { ...node, roles, voters, advertisedHost: 'b', brokerPort: 9092 };
    const told = describeBroker(new MetadataImage(), broker);
    const names = ['process.roles', 'listeners', 'controller.quorum.voters'];
    expect(names.map((name) => named(told, name)?.value)).toEqual([
      'broker',
      'PLAINTEXT://b:9092',
      '1@v1:9093,2@v2:9093',
    ]);
  });

  it('knows the settings of parts that it has not, but feigns no protection', () => {
    const problem = (name: string, value: string) => brokerConfigsProblem(new Map([[name, value]]));
    expect(named(entries, 'delete.topic.enable')).toMatchObject({ value: 'true', readOnly: true });
    expect(problem('remote.fetch.max.wait.ms', '1')).toBeNull();
    expect(problem('remote.fetch.max.wait.ms', '0')).toMatch(/at least 1/);
    expect(problem('ssl.client.auth', 'required')).toMatch(/^Cannot update/);
  });

  it('accepts tuning without effect, and refuses a limit that it would not enforce', () => {
    const problem = (name: string, value: string) => brokerConfigsProblem(new Map([[name, value]]));
    expect(problem('num.io.threads', '16')).toBeNull();
    expect(problem('max.connections.per.ip.overrides', '127.0.0.1:0')).toMatch(/is not supported/);
    expect(problem('max.connections', '5')).toMatch(/is not supported \(read only at startup\)/);
  });

  it('accepts an unknown name, and hides its value', () => {
    expect(brokerConfigsProblem(new Map([['my.plugin.key', 'secret']]))).toBeNull();
    const image = imageWith([4, '', 'my.plugin.key', 'secret']);
    for (const all of [describeBroker(image, node), describeAllBrokers(image, node)]) {
      expect(named(all, 'my.plugin.key')).toMatchObject({ isSensitive: true, configSource: 3 });
      expect(JSON.stringify(all)).not.toContain('secret');
    }
  });

  it('tells each setting once, in order, with a default that is valid', () => {
    const names = entries.map(({ name }) => name);
    expect(names).toEqual([...new Set(names)].sort());
    for (const config of brokerConfigs) {
      if (config.fallback !== null)
        expect(canonical(config, config.fallback)).toBe(config.fallback);
    }
  });

  it('tells every setting of a node', () => {
    const names = new Set(entries.map(({ name }) => name));
    const { topicDefaults: _, serveKafka3Versions: __, ...own } = defaultNodeSettings;
    for (const key of Object.keys(own)) {
      expect(names).toContain(key.replace(/[A-Z]/g, (letter) => `.${letter.toLowerCase()}`));
    }
  });

  it('tells what is set for all brokers under the empty name, and nothing else', () => {
    const image = imageWith([4, '', 'message.max.bytes', '5000'], [4, '1', 'log.roll.ms', '5']);
    expect(describeAllBrokers(image, node)).toMatchObject([
      {
        name: 'message.max.bytes',
        value: '5000',
        configSource: 3,
        synonyms: [{ name: 'message.max.bytes', value: '5000', source: 3 }],
      },
    ]);
  });
});

describe('describing groups and client metrics', () => {
  it('tells what is set and Kafka’s defaults', () => {
    const image = imageWith([32, 'g', 'consumer.session.timeout.ms', '50000']);
    const entries = describeGroup(image, 'g', defaultNodeSettings);
    expect(entries).toHaveLength(17);
    expect(named(entries, 'consumer.session.timeout.ms')).toMatchObject({
      value: '50000',
      configSource: 8,
      synonyms: [
        { name: 'consumer.session.timeout.ms' },
        { name: 'group.consumer.session.timeout.ms' },
      ],
    });
    expect(named(entries, 'share.isolation.level')).toMatchObject({ configSource: 5 });
    expect(describeClientMetrics(image, 'm').map(({ name, value }) => [name, value])).toEqual([
      ['interval.ms', '300000'],
      ['match', ''],
      ['metrics', ''],
    ]);
  });

  it('has defaults that are valid', () => {
    for (const config of [...groupConfigs, ...clientMetricsConfigs]) {
      expect(canonical(config, config.fallback ?? '')).toBe(config.fallback);
    }
  });
});
