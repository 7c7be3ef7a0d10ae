import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parseInput, parseSets } from '../../src/audit/files/read.ts';
import type { Cell } from '../../src/audit/report/result.ts';
import { selectionOf, unmetRequirements } from '../../src/audit/selection.ts';
import { modelOf } from '../../src/audit/settings/model.ts';
import { scenario } from '../../src/trial/scenario/validate.ts';

const sample = (name: string): string =>
  readFileSync(join(import.meta.dirname, '../fixtures/audit', name), 'utf8');

const model = (files: Record<string, string>, sets: string[] = [], topic?: string) =>
  modelOf(
    [...Object.entries(files).map(([path, text]) => parseInput(path, text)), parseSets(sets)],
    topic,
  );

const workloadOf = (...given: Parameters<typeof model>) => model(...given).configuration.workload;

describe('the files of an audit', () => {
  const server = sample('server.properties');
  const { configuration } = model({ 'server.properties': server });

  it('give the settings of the cluster', () => {
    expect(configuration.topics[0]!.replicationFactor).toBe(3);
    expect(configuration.cluster.settings.topicDefaults).toEqual({
      minInsyncReplicas: 2,
      uncleanLeaderElectionEnable: false,
      retentionMs: 168 * 3_600_000,
    });
  });

  it.each<[string, (text: string) => string]>([
    ['CRLF and a BOM', (text) => `\ufeff${text.replaceAll('\n', '\r\n')}`],
    ['CR', (text) => text.replaceAll('\n', '\r')],
    ['colons', (text) => text.replace(/^([\w.]+)=/gm, '$1 : ')],
    ['spaces', (text) => text.replace(/^([\w.]+)=(.*\w)$/gm, '  $1\t$2  ')],
    [
      'continuation lines',
      (text) => text.replace('min.insync.replicas=', 'min.in\\\n  sync.replicas=\\\n '),
    ],
    ['comments', (text) => `! min.insync.replicas=1\n${text}# a \\\n#min.insync.replicas=1`],
    ['escapes', (text) => text.replace('replicas=2', 'replicas=\\u0032')],
  ])('read the same with %s', (_, change) => {
    expect(model({ 'server.properties': change(server) }).configuration).toEqual(configuration);
  });

  it('can be KAFKA_* variables', () => {
    const env = `${sample('kafka.env')}  - "KAFKA_UNCLEAN_LEADER_ELECTION_ENABLE=false"\n`;
    expect(model({ '.env': env }).configuration).toEqual(configuration);
  });

  it('can describe topics, whose settings --set overrides', () => {
    const files = { 'out.txt': sample('describe.txt') };
    expect(model(files).configuration.topics[0]).toMatchObject({
      replicationFactor: 3,
      configs: { 'cleanup.policy': 'compact,delete', 'min.insync.replicas': '1' },
    });
    const { topics } = model(files, ['min.insync.replicas=2']).configuration;
    expect(topics[0]!.configs).toEqual({ 'cleanup.policy': 'compact,delete' });
    const two = { ...files, 'b.txt': 'Topic:logs PartitionCount:1 ReplicationFactor:2 Configs:' };
    expect(() => model(two)).toThrow('give --topic (orders, logs)');
    expect(model(two, [], 'logs').configuration.topics[0]!.replicationFactor).toBe(2);
  });

  it('get the defaults of the client that their names reveal', () => {
    expect(workloadOf({ 'p.conf': 'linger.ms=7' })).toMatchObject({
      idempotent: true,
      lingerMs: 7,
    });
    expect(workloadOf({ 'p.conf': 'acks=1' })).toMatchObject({ idempotent: false, acks: 1 });
    const librdkafka = workloadOf({ 'p.conf': 'request.required.acks=-1\ncompression.codec=gzip' });
    expect(librdkafka).toMatchObject({ idempotent: false, acks: 'all', compression: 'gzip' });
    const commits = (text: string) => workloadOf({ 'c.conf': text }).groups![0]!.commits;
    expect(commits('enable.auto.offset.store=true')).toBe('before');
    expect(commits('enable.auto.offset.store=false')).toBe('auto');
  });

  it('do not configure brokers from a producer file', () => {
    const text = 'min.insync.replicas=2\nrequest.timeout.ms=5000';
    const { configuration, given } = model({ 'producer.properties': text });
    expect(configuration.cluster.settings).toEqual({ offsetsTopicNumPartitions: 1 });
    expect(configuration.workload.requestTimeoutMs).toBe(5_000);
    expect(given.unmodelled).toMatchObject([{ reason: 'a broker setting in a producer file' }]);
  });

  it('show no part of a secret that spans lines', () => {
    const text =
      'acks=1\nssl.key=-----BEGIN\nhunter2==\nhunter2.abc\nKEY="a\nhunter2.x y\n"\nuser_hunter2="b";';
    const { unmodelled } = model({ 'p.conf': text }).given;
    expect(unmodelled.map(({ name }) => name)).toEqual(['ssl.key', null, null, null, null]);
    expect(JSON.stringify(unmodelled)).not.toContain('hunter2');
  });

  it.each([
    ['#\nacks=hunter2', 'f:2: acks: invalid value: expected one of'],
    ['acks=1 # hunter2', 'Move the comment to a line of its own'],
    ['min.insync.replicas=\\\npassword=hunter2', 'f:1: min.insync.replicas: invalid value'],
    ['acks=1\nKAFKA_PASSWORD="hunter2', 'f:2: a quoted value never ends'],
    ['acks=1\nenable.idempotence=true', 'f:2: enable.idempotence: it conflicts with acks=1 (f:1)'],
    ['request.timeout.ms=1000', 'f:1: request.timeout.ms: brokers and clients both have it'],
    ['acks=1\nsession.timeout.ms=4000', 'f:2: session.timeout.ms: 4000 must be between group.min.'],
    ['Topic: a PartitionCount: 1', 'f:1: expected Topic, ReplicationFactor and Configs'],
    ['{ "password": "hunter2" }', 'f: no settings found'],
  ])('are rejected with the line and without the value: %j', (text, message) => {
    expect(() => model({ f: text })).toThrow(message);
    expect(() => model({ f: text })).not.toThrow('hunter2');
  });
});

it('--require names cells that run and that a fault can affect', () => {
  const required = selectionOf({ require: ['all:consumer-crash'] }).required!;
  const unmet = (status: string) =>
    unmetRequirements(required, [{ guarantee: 'order', fault: 'consumer-crash', status } as Cell]);
  expect(unmet('not-applicable')).toEqual([]);
  expect(unmet('breaks')).toEqual(['order:consumer-crash']);
  expect(() => selectionOf({ require: ['order:consumer-crash'] })).toThrow('cannot affect');
  const outside = { require: ['order:lost-disk'], faults: ['broker-crash'] };
  expect(() => selectionOf(outside)).toThrow('"lost-disk" is not one of all, broker-crash');
});

it('without --require, no write may be lost under the fault of one broker', () => {
  expect(selectionOf({}).required).toEqual([
    'no-loss:broker-crash',
    'no-loss:isolated-leader',
    'no-loss:power-loss-broker',
    'no-loss:lost-disk',
  ]);
  expect(selectionOf({ faults: ['power-loss-all'] }).required).toBeNull();
  expect(selectionOf({ guarantees: ['order'] }).required).toBeNull();
});

it('an offset reset that is not modelled leaves at-least-once untested', () => {
  const [{ whyUntestable }] = selectionOf({ guarantees: ['at-least-once'] }).guarantees;
  expect(whyUntestable(model({ f: 'auto.offset.reset=none' }))).toMatch(/auto.offset.reset/);
  expect(whyUntestable(model({ f: 'auto.offset.reset=latest' }))).toBeNull();
});

describe('cluster.settings', () => {
  const settingsOf = (settings: Record<`${string}.${string}`, string | number>) =>
    scenario({ name: 'a', description: 'Dotted names.', cluster: { settings } }).cluster.settings;

  it("accepts Kafka's dotted names, and prefers the smallest unit", () => {
    const retention = { 'log.retention.minutes': 2, 'log.retention.hours': 1 };
    expect(
      settingsOf({ 'replica.lag.time.max.ms': '4000', 'min.insync.replicas': 2, ...retention }),
    ).toEqual({
      replicaLagTimeMaxMs: 4_000,
      topicDefaults: { minInsyncReplicas: 2, retentionMs: 120_000 },
    });
  });

  it.each([
    [{ 'min.insync.replicas': 0 }, 'cluster.settings.min.insync.replicas: expected a whole number'],
    [{ 'num.io.threads': 8 }, 'num.io.threads'],
    [{ 'num.partitions': 2, numPartitions: 3 }, 'numPartitions is the same setting'],
  ])('rejects %j', (settings, message) => {
    expect(() => settingsOf(settings)).toThrow(message);
  });
});
