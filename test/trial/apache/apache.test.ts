/** The parts of `--kafka` that need no Java. `test/runtimes/apache-kafka.sh` runs real nodes. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, describe, expect, it, vi } from 'vitest';
import bitRot from '../../../scenarios/bit-rot.ts';
import hundredBrokers from '../../../scenarios/hundred-brokers.ts';
import leaderCrash from '../../../scenarios/leader-crash.ts';
import powerLoss from '../../../scenarios/power-loss.ts';
import { buildBatch } from '../../../src/kafka/records/builder.ts';
import { apacheKafkaIn } from '../../../src/sweep/apache-kafka.ts';
import { runAnyTrial } from '../../../src/sweep/systems.ts';
import { whySimulatedOnly } from '../../../src/trial/apache/limits.ts';
import { LogTail } from '../../../src/trial/apache/log-tail.ts';
import { nodeMachine } from '../../../src/trial/apache/node-command.ts';
import { clusterOf } from '../../../src/trial/scenario/machines.ts';

it('skips a scenario whose point needs the simulation', () => {
  expect([leaderCrash, bitRot, powerLoss, hundredBrokers].map(whySimulatedOnly)).toEqual([
    null,
    'it is about bit-rot',
    'it is about power-loss',
    'it has more than 9 nodes',
  ]);
});

it('makes a skipped scenario inconclusive, without a claim that it ran', async () => {
  vi.stubEnv('ORDEAL_REAL_TIME', '1');
  const apache = { version: '4.3.1', java: 'java', files: {} };
  const { result } = await runAnyTrial(bitRot, '1', { apache });
  expect(result).toMatchObject({
    verdict: 'inconclusive',
    reason: 'skipped on Apache Kafka, because it is about bit-rot',
  });
  expect([result.failedChecks ?? [], result.apacheKafka ?? result.realTime]).toEqual([
    [],
    undefined,
  ]);
});

it('refuses a segment size on 4.0, and formats in the trial where nothing can be cached', () => {
  const [{ config }] = clusterOf(leaderCrash).nodes;
  const { settings } = config;
  const topicDefaults = { ...settings.topicDefaults, segmentBytes: 4_096 };
  const machineOn = (version) =>
    nodeMachine(
      { version, java: 'java', jars: '.', names: [], outputOf: () => null },
      { ...config, settings: { ...settings, topicDefaults } },
    );
  expect(() => machineOn('4.0.1')).toThrow('cannot be given this segment size');
  expect(machineOn('4.3.1').server.prepare).toContain('format');
});

describe('the folder of --kafka', () => {
  const root = mkdtempSync(join(tmpdir(), 'ordeal-apache-'));
  const withFile = (folder, path) => {
    mkdirSync(join(root, folder, path, '..'), { recursive: true });
    writeFileSync(join(root, folder, path), '', { mode: 0o755 });
    return join(root, folder);
  };
  afterEach(() => vi.unstubAllEnvs());
  afterAll(() => rmSync(root, { recursive: true }));

  it('is a distribution or a folder of jars', () => {
    vi.stubEnv('JAVA_HOME', withFile('jdk', 'bin/java'));
    const distribution = withFile('distribution', 'libs/kafka_2.13-4.3.1.jar');
    for (const folder of [distribution, join(distribution, 'libs')])
      expect(apacheKafkaIn(folder)).toMatchObject({
        version: '4.3.1',
        jars: join(distribution, 'libs'),
      });
  });

  it('is a usage error without a broker, with an old one, or without Java', () => {
    expect(() => apacheKafkaIn(join(root, 'none'))).toThrow(/has no kafka_2.13-<version>.jar/);
    expect(() => apacheKafkaIn(withFile('old', 'kafka_2.13-3.9.0.jar'))).toThrow(/too old/);
    vi.stubEnv('JAVA_HOME', root);
    expect(() => apacheKafkaIn(withFile('new', 'kafka_2.13-4.3.1.jar'))).toThrow(
      'java is not in JAVA_HOME: install Java 17 or later',
    );
  });
});

describe('the tail of a log', () => {
  const batchAt = (offset, epoch) => {
    const records = [{ timestamp: epoch, key: null, value: null, headers: [] }];
    const bytes = Buffer.from(buildBatch({ records }));
    bytes.writeBigInt64BE(BigInt(offset), 0);
    bytes.writeInt32BE(epoch, 12);
    return bytes;
  };
  const follower = () => {
    const seen = [];
    let bytes = Buffer.alloc(0);
    const files = {
      list: () => [`${'0'.repeat(20)}.log`],
      read: (_, position) => bytes.subarray(position),
    };
    const tail = new LogTail({ node: 1, topicId: 'id', partition: 't-0' }, '', files, (one) =>
      seen.push(`${one.kind} ${one.baseOffset ?? one.to}`),
    );
    const finds = (...parts) => {
      bytes = Buffer.concat(parts);
      tail.poll();
      return seen.splice(0);
    };
    return { tail, finds };
  };
  const [first, second, other] = [batchAt(0, 0), batchAt(1, 0), batchAt(1, 1)];

  it('reports a batch once it is completely written', () => {
    const { finds } = follower();
    expect(finds(first, second.subarray(0, -1))).toEqual(['batch-appended 0']);
    expect(finds(first, second)).toEqual(['batch-appended 1']);
    expect(finds(first, second)).toEqual([]);
  });

  it('reports a truncation that was overwritten between two polls', () => {
    const { finds } = follower();
    finds(first, second);
    expect(finds(first, other)).toEqual(['log-truncated 1', 'batch-appended 1']);
  });

  it('reports a truncation after which its place is inside another batch', () => {
    const { finds } = follower();
    const value = new Uint8Array(400);
    const long = Buffer.from(
      buildBatch({ records: [{ timestamp: 1, key: null, value, headers: [] }] }),
    );
    long.fill(0x7f, first.length, first.length + 8).writeInt32BE(99, first.length + 8);
    finds(first, second);
    expect(finds(long)).toEqual(['log-truncated 0', 'batch-appended 0']);
  });

  it('shares with another replica only what precedes their divergence', () => {
    const [a, b] = [follower(), follower()];
    a.finds(first, second);
    b.finds(first, other);
    expect([a.tail.commonEnd(b.tail), a.tail.commonEnd(a.tail)]).toEqual([1, 2]);
  });
});
