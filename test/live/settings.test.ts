/** From flags, files and variables to the configuration of each node. No node is started. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { restartCommand, type ServeFlags } from '../../src/cli/serve/flags.ts';
import { prepare } from '../../src/cli/serve/prepare.ts';
import { isBeyondLoopback } from '../../src/live/addresses.ts';
import { withIds } from '../../src/live/cluster-file.ts';
import { clientAddress, type Layout, nodeConfig, openListeners } from '../../src/live/layout.ts';
import { freePorts } from '../../src/live/ports.ts';
import { chooseIds, configure } from '../../src/live/settings/configure.ts';
import {
  GivenSettings,
  settingsOfEnvironment,
  settingsOfFlags,
} from '../../src/live/settings/given.ts';

/** Binds nothing, so any address may appear. */
function configured(given: GivenSettings, brokers?: number, host?: string) {
  const ids = chooseIds(given, { brokers }, null);
  const made = configure(given, ids, { port: 9092, host, emptyHost: host ?? '0.0.0.0' });
  const layout: Layout = {
    ...made.layout,
    ...withIds(ids),
    port: 9092,
    clusterId: made.clusterId ?? '',
  };
  return { layout, ids, node: nodeConfig(layout, ids[0]!), warnings: given.warnings };
}

const set = (...flags: string[]): GivenSettings => new GivenSettings(settingsOfFlags(flags));
const env = (variables: Record<string, string>) =>
  new GivenSettings(settingsOfEnvironment(variables));

const compose = {
  CLUSTER_ID: '4L6g3nShT-eMCtK--X86sw',
  KAFKA_NODE_ID: '7',
  KAFKA_PROCESS_ROLES: 'broker,controller',
  KAFKA_LISTENERS: 'CONTROLLER://:29093,PLAINTEXT_HOST://:9092,PLAINTEXT://:19092',
  KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT_HOST://localhost:39092,PLAINTEXT://broker:19092',
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP:
    'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT',
  KAFKA_CONTROLLER_QUORUM_VOTERS: '7@broker:29093',
  KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
  KAFKA_INTER_BROKER_LISTENER_NAME: 'PLAINTEXT',
  KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: '0',
};

describe('the environment of the apache/kafka image', () => {
  it('describes one node', () => {
    const { node, ids, layout, warnings } = configured(env(compose));
    expect(ids).toEqual([7]);
    expect(node).toMatchObject({
      clusterId: compose.CLUSTER_ID,
      brokerPort: 19_092,
      controllerPort: 29_093,
      voters: [{ nodeId: 7, host: '127.0.0.1', port: 29_093 }],
      settings: { groupInitialRebalanceDelayMs: 0, offsetsTopicReplicationFactor: 1 },
      listeners: {
        broker: [
          { name: 'PLAINTEXT', bindHost: '0.0.0.0', advertised: { host: 'broker', port: 19_092 } },
          { name: 'PLAINTEXT_HOST', protocol: 'PLAINTEXT', port: 9092 },
        ],
      },
    });
    expect(clientAddress(layout, 7)).toEqual({ host: 'localhost', port: 39_092 });
    expect(warnings).toEqual([
      expect.stringContaining('listener PLAINTEXT on 0.0.0.0:19092 has no authentication'),
      expect.stringContaining('listener PLAINTEXT_HOST on 0.0.0.0:9092 has no authentication'),
      expect.stringContaining('listener CONTROLLER on 0.0.0.0:29093 has no authentication'),
    ]);
  });

  it('describes a broker whose controllers run elsewhere', () => {
    const { node } = configured(
      env({
        ...compose,
        CLUSTER_ID: '',
        KAFKA_PROCESS_ROLES: 'broker',
        KAFKA_CONTROLLER_QUORUM_VOTERS: '1@c1:9093,2@c2:9093',
      }),
    );
    expect(node.roles).toEqual({ broker: true, controller: false });
    expect(node.voters.map(({ host }) => host)).toEqual(['c1', 'c2']);
    expect(node.clusterId).toBe('5L6g3nShT-eMCtK--X86sw');
    expect(node.settings.offsetsTopicReplicationFactor).toBe(3);
  });

  it('may contain unrelated variables', () => {
    const { ids, warnings } = configured(
      env({
        KAFKA_BROKERS: 'a:1',
        KAFKA_OPTS: '-Xmx1g',
        KAFKA_LIB: '/lib',
        CLUSTER_ID: 'eu-1',
        HOME: '/',
      }),
    );
    expect(ids).toEqual([1, 2, 3]);
    expect(warnings).toEqual([
      expect.stringContaining('CLUSTER_ID: the cluster id is ignored'),
      'KAFKA_BROKERS: brokers is not a known broker setting and is ignored',
    ]);
  });
});

describe('listeners', () => {
  const ports = ({ layout, ids }: ReturnType<typeof configured>): number[][] =>
    ids.map((id) => openListeners(layout, id).map(({ port }) => port));

  it('are on loopback by default, at the ports of earlier releases', () => {
    const made = configured(set(), 4);
    expect(ports(made)).toEqual([[9092, 9096], [9093, 9097], [9094, 9098], [9095]]);
    expect(openListeners(made.layout, 1).map(({ bindHost }) => bindHost)).toEqual([
      '127.0.0.1',
      '127.0.0.1',
    ]);
    expect(made.warnings).toEqual([]);
  });

  it('of several nodes do not collide', () => {
    const made = configured(set('node.id=0', 'listeners=PLAINTEXT://:9092,CONTROLLER://:9093'), 3);
    expect(made.ids).toEqual([0, 1, 2]);
    expect(ports(made)).toEqual([
      [9092, 9093],
      [9094, 9095],
      [9096, 9097],
    ]);
  });

  it('for clients follow the host, and the controller stays on loopback', () => {
    const { node, warnings } = configured(set(), 3, '0.0.0.0');
    expect(node.listeners?.broker[0]).toMatchObject({
      bindHost: '0.0.0.0',
      advertised: { host: hostname() },
    });
    expect(node.listeners?.controller.bindHost).toBe('127.0.0.1');
    expect(warnings).toHaveLength(1);
  });

  it('with SASL need no warning, and protect the controller in the same way by default', () => {
    const { node, warnings } = configured(set('listeners=SASL_PLAINTEXT://:0', 'ordeal.users=a:b'));
    expect(node.listeners?.controller.protocol).toBe('SASL_PLAINTEXT');
    expect(warnings).toEqual([]);
  });

  it.each([
    [[], 1],
    [['ssl.client.auth=required'], 0],
    [['ssl.client.auth=required', 'listener.name.ssl.ssl.client.auth=none'], 1],
  ])('with TLS and %j get %i warnings beyond loopback', (flags, count) => {
    const pem = (name: string): string => join(import.meta.dirname, `../fixtures/tls/${name}.pem`);
    const stores = [
      `ssl.keystore.location=${pem('broker')}`,
      `ssl.truststore.location=${pem('ca')}`,
    ];
    const { warnings } = configured(set('listeners=SSL://:0', ...stores, ...flags));
    expect(warnings.filter((text) => text.includes('no authentication'))).toHaveLength(count);
  });

  it('are beyond loopback unless the address proves otherwise', () => {
    const local = ['127.0.0.1', '127.8.0.2', '::1', '0:0:0:0:0:0:0:1', 'LocalHost'];
    const open = ['0.0.0.0', '::', '10.0.0.1', '128.0.0.1', 'kafka', '127.0.0.1.example.com'];
    expect([...local, ...open].filter(isBeyondLoopback)).toEqual(open);
  });
});

describe('broker settings', () => {
  const bootstrap = 'controller.quorum.bootstrap.servers';
  const alone = ['node.id=1', 'listeners=PLAINTEXT://:9092,CONTROLLER://:9093'];

  it.each([
    [[`${bootstrap}=localhost:9093`]],
    [[`${bootstrap}=kafka:9093`, 'advertised.listeners=PLAINTEXT://kafka:9092']],
    [[`${bootstrap}=kafka:9093`, 'controller.quorum.voters=1@kafka:9093']],
    [['zookeeper.connect=zk:2181', 'offsets.topic.replication.factor=1']],
    [['delete.topic.enable=true', 'create.topic.policy.class.name=']],
  ])('%j describe a cluster of one node', (flags) => {
    expect(configured(set(...alone, ...flags)).node.voters).toMatchObject([{ nodeId: 1 }]);
  });

  it('become node settings and topic defaults', () => {
    const { node, warnings } = configured(
      set(
        'num.partitions=6',
        'auto.create.topics.enable=FALSE',
        'log.retention.hours=1',
        'log.retention.minutes=2',
        'log.roll.hours=1',
        'message.max.bytes=5000',
        'log.cleaner.backoff.ms=500',
        'queued.max.request.bytes=-1',
        'broker.rack=a',
      ),
    );
    expect(node.rack).toBe('a');
    expect(node.settings).toMatchObject({
      numPartitions: 6,
      autoCreateTopicsEnable: false,
      logCleanerBackoffMs: 500,
      queuedMaxRequestBytes: 2 ** 31 - 1,
      topicDefaults: { retentionMs: 120_000, segmentMs: 3_600_000, maxMessageBytes: 5000 },
    });
    expect(warnings).toEqual([]);
  });

  it('get a warning if they change nothing, and it shows no value', () => {
    const { layout, node, warnings } = configured(
      set(
        'num.io.threads=16',
        'num.network.threads=3',
        'my.plugin.key=hunter2',
        'ssl.key.password=hunter2',
        'replica.fetch.backoff.ms=0',
      ),
    );
    expect(warnings).toEqual([
      '--set: ssl.key.password has no effect with these listeners',
      '--set: num.io.threads has no effect: a node is single-threaded',
      '--set: my.plugin.key is not a known broker setting and is ignored',
      '--set: replica.fetch.backoff.ms is outside the range that Ordeal supports, so 10 is used',
    ]);
    expect(node.settings.replicaFetchBackoffMs).toBe(10);
    expect(JSON.stringify(layout)).not.toContain('hunter2');
  });

  it('turn on the request versions of Kafka 3', () => {
    const { node, warnings } = configured(set('serve.kafka3.versions=true'));
    expect([node.settings.serveKafka3Versions, warnings]).toEqual([true, []]);
  });

  it.each([
    'delete.topic.enable=TRUE',
    'max.connections.per.ip.overrides=',
    'max.connections=5',
    'log.cleaner.threads=2',
    'group.coordinator.rebalance.protocols=classic,consumer',
  ])('%s is accepted, because the cluster behaves as Kafka does with it', (flag) => {
    expect(() => configured(set(flag))).not.toThrow();
  });

  it.each([
    [['num.partitions=many'], 'num.partitions: expected a whole number, at least 1'],
    [['num.partitions'], '--set number 1: expected name=value'],
    [['node.id=x'], 'node.id: expected a whole number'],
    [['listeners=9092'], 'entry 1 is not of the form NAME://host:port'],
    [['listeners=A://:1'], 'listener A has no protocol'],
    [['listeners=SSL://:1,PLAINTEXT://:1'], 'SSL and PLAINTEXT share port 1'],
    [['listeners=PLAINTEXT://:65535'], 'port 65537 does not exist'],
    [['listeners=SSL://:1', 'advertised.listeners=A://a:1'], 'A is not in listeners'],
    [['advertised.listeners=SSL://0.0.0.0:1'], 'clients cannot connect to 0.0.0.0'],
    [['inter.broker.listener.name=SSL'], 'expected one of PLAINTEXT'],
    [['node.id=1', 'process.roles=broker'], 'list the controllers'],
    [
      ['node.id=3', 'process.roles=controller', 'controller.quorum.voters=1@a:1'],
      'not list node 3',
    ],
    [['controller.quorum.voters=1@a:1,2@b:1'], 'but 3 nodes are to start here'],
    [[...alone, `${bootstrap}=localhost:9093,localhost:9095`], `${bootstrap}: entry 2 is not`],
    [[...alone, `${bootstrap}=controller-1:9093`], `${bootstrap}: entry 1 is not this node`],
    [['node.id=2', 'process.roles=broker', `${bootstrap}=a:1`], `${bootstrap}: dynamic quorums`],
    [['broker.id=2', 'zookeeper.connect=zk:2181'], 'ZooKeeper is not supported'],
    [['broker.id=1', 'zookeeper.connect=zk:2181', 'default.replication.factor=3'], 'ZooKeeper'],
    [['cluster.id=mine'], 'cluster.id: expected 22 base64 characters'],
    [['controller.quorum.auto.join.enable=true'], 'auto.join.enable: it is not supported'],
    [['delete.topic.enable=false'], 'delete.topic.enable: it is not supported'],
    [['remote.log.storage.system.enable=true'], 'there is no remote storage'],
    [['create.topic.policy.class.name=my.Policy'], 'no classes are loaded'],
    [['max.connections.per.ip=10'], 'max.connections.per.ip: it is not supported'],
    [['max.connections.per.ip.overrides=127.0.0.1:0'], 'overrides: it is not supported'],
    [['max.connections=0'], 'max.connections: expected at least 1'],
    [['controlled.shutdown.enable=false'], 'controlled.shutdown.enable: it is not supported'],
    [['log.cleaner.threads=0'], 'log.cleaner.threads: it is not supported'],
    [['group.coordinator.rebalance.protocols=classic'], 'protocols: it is not supported'],
  ])('%j are rejected', (flags, message) => {
    expect(() => configured(set(...flags))).toThrow(message);
  });
});

describe('serve', () => {
  let folder: string;
  let flags: ServeFlags;
  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'ordeal-settings-'));
    flags = { data: join(folder, 'data'), port: String(await freePorts(6)) };
  });
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  it('prefers --set to variables, and variables to the file, and stores none of them', async () => {
    const config = join(folder, 'server.properties');
    writeFileSync(
      config,
      '# a comment\nnum.partitions=2\ngroup.max.size : 2\nmax.connections=\\\n 2\nssl.key.password=hunter2\n',
    );
    const variables = { KAFKA_NUM_PARTITIONS: '3', KAFKA_GROUP_MAX_SIZE: '3' };
    const { cluster } = await prepare({ ...flags, config, set: ['num.partitions=4'] }, variables);
    expect(cluster.settings).toMatchObject({
      numPartitions: 4,
      groupMaxSize: 3,
      maxConnections: 2,
    });
    expect(readFileSync(join(flags.data!, 'cluster.json'), 'utf8')).not.toContain('hunter2');
    const without = await prepare({ ...flags, config, env: false }, variables);
    expect(without.cluster.settings?.numPartitions).toBe(2);
  });

  it('keeps the node ids and the cluster id', async () => {
    await prepare({ ...flags, nodeIds: '0,10,200' }, { CLUSTER_ID: compose.CLUSTER_ID });
    const { cluster } = await prepare({ ...flags, node: '200' }, {});
    expect(nodeConfig(cluster, 200).voters.map(({ nodeId }) => nodeId)).toEqual([0, 10, 200]);
    expect(cluster.clusterId).toBe(compose.CLUSTER_ID);
    await expect(prepare({ ...flags, node: '1' }, {})).rejects.toThrow('use one of 0, 10, 200');
    await expect(prepare({ ...flags, nodeIds: '1,2,3' }, {})).rejects.toThrow('ids 0,10,200, not');
    await expect(prepare(flags, { CLUSTER_ID: 'x'.repeat(22) })).rejects.toThrow('belongs to');
  });

  it('keeps its data in log.dirs, unless another broker does', async () => {
    const own = { port: flags.port! };
    expect((await prepare(own, { KAFKA_LOG_DIRS: flags.data })).cluster.directory).toBe(flags.data);
    writeFileSync(join(folder, 'meta.properties'), '');
    await expect(prepare(own, { KAFKA_LOG_DIRS: folder })).rejects.toThrow('another broker');
  });

  it('refuses a second place for data, unless the directory already holds a cluster', async () => {
    const own = { port: flags.port! };
    const two = { KAFKA_LOG_DIRS: `${flags.data},${join(folder, 'more')}` };
    const apart = { KAFKA_LOG_DIRS: flags.data, KAFKA_METADATA_LOG_DIR: join(folder, 'meta') };
    await expect(prepare(own, two)).rejects.toThrow('log.dirs: all data is kept in one directory');
    await expect(prepare(own, apart)).rejects.toThrow('metadata.log.dir: all data is kept');
    await prepare(flags, two);
    expect((await prepare(own, two)).cluster.logDirectories).toBe(2);
  });

  it('stores nothing if a setting is wrong', async () => {
    await expect(prepare(flags, { KAFKA_NUM_PARTITIONS: '0' })).rejects.toThrow(
      'KAFKA_NUM_PARTITIONS: num.partitions',
    );
    expect(existsSync(flags.data!)).toBe(false);
  });

  it('prints a restart command without the values of --set', () => {
    expect(restartCommand(2, { data: 'my data', set: ['ssl.key.password=hunter2'] })).toBe(
      "ordeal serve --node 2 --data 'my data' # and the same --set flags",
    );
  });
});
