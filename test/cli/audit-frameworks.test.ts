/** An audit reads a framework's settings, or refuses them. It never passes on the defaults. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parseInput, parseSets } from '../../src/audit/files/read.ts';
import { type Model, modelOf } from '../../src/audit/settings/model.ts';
import { rejectUnread } from '../../src/audit/settings/unread.ts';

const sample = (name: string): string =>
  readFileSync(join(import.meta.dirname, '../fixtures/audit', name), 'utf8');

function gated(files: Record<string, string>, ...sets: string[]): Model {
  const given = Object.entries(files).map(([path, text]) => parseInput(path, text));
  const inputs = [...given, parseSets(sets)];
  rejectUnread(inputs);
  return modelOf(inputs);
}

const workloadOf = (...given: Parameters<typeof gated>) => gated(...given).configuration.workload;
const acks = 'spring.kafka.producer.acks';
const profile = 'spring.config.activate.on-profile';

describe("Spring Boot's settings", () => {
  it.each([
    ['server-application.properties', `${acks}=1`],
    ['f', 'spring.kafka.properties.acks=1'],
    ['f', 'spring.kafka.producer.properties[acks]=1'],
    ['f', 'export SPRING_KAFKA_PRODUCER_ACKS=1'],
    ['f', 'services:\n  app:\n    environment:\n      SPRING_KAFKA_PRODUCER_PROPERTIES_ACKS: 1'],
    ['f', 'spring.kafka:\n  producer.acks: 1'],
    ['f.yml', `${acks}: '1' # comment`],
    ['f.yml', 'base: &a { acks: 1 }\nspring: { kafka: { producer: { <<: *a } } }', 'acks=1'],
    ['f.yml', `${acks}: all\n---\n${acks}: 1`],
    ['f.yml', `${acks}: 1\n---\n${profile}: a\n${acks}: 1\n---\n${profile}: b`],
    ['f.yml', `${acks}: all\n---\n${profile}: a\n${acks}: 0`, 'acks=1'],
    ['f', `${acks}=\${ACKS:all}`, 'acks=1'],
  ])('give acks=1 in %s: %j', (path, text, ...sets) => {
    expect(workloadOf({ [path]: text }, ...sets)).toMatchObject({ acks: 1, idempotent: false });
  });

  it('are read from YAML, without the values of the others', () => {
    const { configuration, given } = gated({ 'application.yml': sample('application.yml') });
    expect(configuration.workload).toMatchObject({
      acks: 1,
      lingerMs: 20,
      requestTimeoutMs: 9_000,
      groups: [{ heartbeatIntervalMs: 2_000, autoOffsetReset: 'earliest', commits: 'after' }],
    });
    expect(given.find('producer', 'acks')!.source).toBe('application.yml:12');
    expect(JSON.stringify([given.unmodelled, given.assumptions])).not.toContain('secret');
  });

  it("follow Spring's precedence across files", () => {
    const a = `${acks}=1\nspring.kafka.consumer.enableAutoCommit=true`;
    const b = 'spring.kafka.properties.acks=all\nspring.kafka.consumer.auto-commit-interval=PT2S';
    const groups = [{ commits: 'auto', commitEveryMs: 2_000 }];
    expect(workloadOf({ a, b })).toMatchObject({ acks: 1, groups });
    expect(workloadOf({ c: 'spring.kafka.producer.properties.acks=0', a }).acks).toBe(0);
  });
});

describe('an audit', () => {
  it("accepts a Spring service's import or JSON that does not name Kafka", () => {
    const f = 'KAFKA_NODE_ID=1\nSPRING_CONFIG_IMPORT=file:a.yml\nSPRING_APPLICATION_JSON={}';
    expect(() => gated({ f })).not.toThrow();
  });

  const withJson = (spring) => ({
    f: `KAFKA_NODE_ID=1\nSPRING_APPLICATION_JSON=${JSON.stringify({ spring })}`,
  });

  it.each([
    { kafka: { 'bootstrap-servers': 'kafka:9092', consumer: { 'group-id': 'billing' } } },
    { datasource: { url: 'jdbc:postgresql://db/kafka_demo' } },
  ])('accepts JSON whose settings change no guarantee: %j', (spring) => {
    expect(() => gated(withJson(spring))).not.toThrow();
  });

  it.each([
    { kafka: { producer: { acks: 1 } } },
    { kafka: { 'properties.enable.idempotence': false } },
    { cloud: { stream: { bindings: { out: { destination: 'orders' } } } } },
  ])('refuses JSON that can change a guarantee: %j', (spring) => {
    expect(() => gated(withJson(spring))).toThrow('f:2: spring.application.json is not read');
  });

  it.each([
    [{ app: { kafka: { acks: 1 } } }, 'acks', 'acks=1'],
    [{ outbox: { acks: 1 } }, 'acks', 'acks=1'],
    [
      { kafka: { producer: { 'enable-idempotence': false } } },
      'enable.idempotence',
      'enable.idempotence=false',
    ],
  ])('needs --set for a setting that JSON has under another name: %j', (spring, name, set) => {
    expect(() => gated(withJson(spring))).toThrow(`f:2: ${name} is not read under this prefix`);
    expect(() => gated(withJson(spring), set)).not.toThrow();
  });

  it.each([
    ['f', `${acks}=\${ACKS:hunter2}`, 'f:1: acks: invalid value'],
    ['f', `${acks}=1\n#---\n${profile}=a\n${acks}=all`, 'f:4: acks: it differs between profiles'],
    ['f.yml', `spring.kafka.client-id: a\n---\n${profile}: a\n${acks}: 1`, 'f.yml:4: acks: it di'],
    ['f', 'spring.cloud.stream.kafka.binder.brokers=hunter2', 'f:1: spring.cloud.stream is not'],
    ['f', `${acks}=1\nspring.config.import=hunter2`, 'f:2: spring.config.import is not read'],
    [
      'f',
      'KAFKA_NODE_ID=1\nSPRING_APPLICATION_JSON=kafka.hunter2',
      'f:2: spring.application.json is',
    ],
    ['f', 'spring.kafka.producer.enable-idempotence=false', 'f:1: enable.idempotence is not read'],
    ['f.yml', 'spring:\n  a: "hunter2', 'invalid YAML'],
    ['f.yml', 'spring: { a: 1 }\nspring: { b: 1 }', 'f.yml:2: a key occurs twice'],
    ['f.yml', 'spring: &a { b: *a }', 'f.yml:1: a YAML alias cannot be resolved'],
    ['f.yaml', '---\napiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaTopic', 'f.yaml:2: Strimzi'],
    ['f', 'linger.ms=1\n%prod.mp.messaging.outgoing.a.acks=hunter2', 'f:2: acks is not read'],
    ['f', 'bootstrap.servers=a\nproducer.override.retries=0', 'f:2: retries is not read'],
    ['f', 'KAFKA_NODE_ID=1\nCONNECT_PRODUCER_ACKS=1', 'f:2: acks is not read'],
    ['f', 'group.id=a\ntopic.request.required.acks=1', 'f:2: acks is not read'],
    ['f.yml', 'kafka:\n  producers:\n    a:\n      acks: 1', 'f.yml:4: acks is not read'],
    ['f.yml', 'log.dirs: a\nk:\n  defaultReplicationFactor: 1', 'f.yml:3: default.replication'],
    [
      'f',
      'KAFKA_LINGER_MS=1\nJAVA_TOOL_OPTIONS=-Dspring.kafka.producer.acks=hunter2',
      'f:2: acks is',
    ],
    ['f', 'KAFKA_LINGER_MS=1\nJAVA_OPTS=-Xmx1g -Dacks=1', 'f:2: acks is not read inside'],
    ['f', 'KAFKA_LINGER_MS=1\nKAFKA_CONF={"retries":0}', 'f:2: retries is not read inside'],
    ['f', 'KAFKA_LINGER_MS=1\nAPP_ENABLEIDEMPOTENCE=false', 'f:2: enable.idempotence is not'],
    ['f', 'KAFKA_LINGER_MS=1\nKAFKA_REQUIREDACKS=1', 'f:2: acks is not read'],
    ['f', 'linger.ms=1\napp.acks.level=1', 'f:2: acks is not read'],
    ['f', 'linger.ms=1\ntransaction.outbox.acks=1', 'f:2: acks is not read'],
    ['f', 'bootstrap.servers=kafka://a:hunter2@b?acks=1', 'f:1: acks is not read inside'],
    ['f.yml', 'spring.kafka.client-id: a\nargs: [--acks, 1]', 'f.yml:2: acks is not read inside'],
    ['order-server.properties', 'group.id=a\nacks=1', ':2: acks is not read here (a producer'],
    ['f', 'FROM a\nENV KAFKA_ACKS=all\nCMD java -Dacks=1', 'f:3: acks is not read inside'],
    ['f', 'docker run -e KAFKA_NODE_ID=1 a \\\n --override min.insync.replicas=1', 'f:1: min.in'],
    [
      'f.yml',
      'services:\n  k:\n    environment: [KAFKA_NODE_ID=1]\n    command: kafka-topics --replication-factor 1',
      'f.yml:4: replication.factor is not read inside',
    ],
    ['f', 'transactional.id=hunter2', 'f:1: transactional.id: transactions are not modelled'],
    ['f', 'broker.session.timeout.ms=1', 'f:1: broker.session.timeout.ms: the value cannot be'],
    ['f', 'Topic: a ReplicationFactor: 3 Configs: remote.storage.enable=true', 'tiered storage'],
    [
      'f',
      'min.insync.replicas=2\nTopic: __consumer_offsets ReplicationFactor: 3 Configs: min.insync.replicas=1',
      'f:2: min.insync.replicas: the simulated __consumer_offsets follows',
    ],
    ['f', 'mp.messaging.outgoing.a.connector=hunter2', 'f: it has no setting that the audit knows'],
  ])('refuses %s: %j', (path, text, message) => {
    expect(() => gated({ [path]: text })).toThrow(message);
    expect(() => gated({ [path]: text })).not.toThrow('hunter2');
  });

  it.each([
    ...['server.properties', 'consumer.properties', 'kafka.env', 'describe.txt'].map(sample),
    'listeners=PLAINTEXT://:9092',
    'log.dirs=/data',
    'bootstrap.servers=a:9092',
    'producer.bootstrap.servers=a:9092',
    'security.protocol=SSL',
    'spring.kafka.bootstrap-servers=a:9092',
    'spring.kafka.consumer.properties.request.timeout.ms=5000',
    'listener.name.internal.connections.max.idle.ms=5000',
    'zookeeper.session.timeout.ms=18000\nshare.coordinator.state.topic.replication.factor=1',
    'KAFKA_CONFLUENT_LICENSE_TOPIC_REPLICATION_FACTOR=1\nCONNECT_STORAGE_REPLICATION_FACTOR=1',
    'acks=all\nconsumer.request.timeout.ms=5000\nhttp.retries=3',
    'acks=all\nserver.tomcat.max-connections=200\nKAFKA_TOPIC=orders-retries',
    'KAFKA_NODE_ID=1\nKAFKA_OPTS=-Dzookeeper.session.timeout.ms=1 # acks=1',
    'docker run \\\n -e KAFKA_NODE_ID=1 \\\n -e KAFKA_MIN_INSYNC_REPLICAS=1 a',
    'FROM a\nENV KAFKA_NODE_ID=1 \\\n KAFKA_MIN_INSYNC_REPLICAS=1',
    'x-a: &a\n  KAFKA_ACKS: 1\nservices:\n  a:\n    environment: *a\n    healthcheck: { retries: 5 }',
    'log.cleaner.io.max.bytes.per.second=1.7976931348623157E308\nqueued.max.request.bytes=-1',
  ])('accepts %j', (text) => {
    expect(() => gated({ f: text })).not.toThrow();
  });

  it('accepts a part of a Compose file, and a prefixed setting that --set gives', () => {
    expect(workloadOf({ 'f.yml': 'environment:\n  KAFKA_PRODUCER_ACKS: 1' }).acks).toBe(1);
    expect(workloadOf({ f: 'group.id=a\nproducer.override.acks=1' }, 'acks=1').acks).toBe(1);
  });

  it.each([
    ['KAFKA_LINGER_MS=1\nJAVA_OPTS=-Dacks=1', 'acks=1'],
    ['transactional.id=a', 'transactional.id=', 'enable.idempotence=true'],
    [
      'Topic: a ReplicationFactor: 3 Configs: remote.storage.enable=true',
      'remote.storage.enable=false',
    ],
    [
      'Topic: __consumer_offsets ReplicationFactor: 3 Configs: min.insync.replicas=2',
      'broker.min.insync.replicas=2',
    ],
  ])('accepts %j with the flags that its error names', (f, ...sets) => {
    expect(() => gated({ f })).toThrow(`--set ${sets[0]!.split('=')[0]}=`);
    expect(() => gated({ f }, ...sets)).not.toThrow();
  });
});
