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
import { runAnyTrial } from '../../../src/sweep/trial/any-trial.ts';
import { whySimulatedOnly } from '../../../src/trial/apache/limits.ts';
import { LogTail } from '../../../src/trial/apache/log-tail.ts';
import { nodeMachine, nodeProperties } from '../../../src/trial/apache/node-command.ts';
import { sortLikeRequest } from '../../../src/trial/apache/request-relay.ts';
import { clusterOf } from '../../../src/trial/scenario/machines.ts';

it('skips a scenario whose point needs the simulation', () => {
  expect(
    [leaderCrash, bitRot, powerLoss, hundredBrokers].map((one) => whySimulatedOnly(one)),
  ).toEqual([null, 'it is about bit-rot', null, 'it has more than 9 nodes']);
});

it.each([
  ['bit-rot', bitRot],
  ['power-loss, which needs the virtual clock', powerLoss],
])('is inconclusive in real time for %s, without a claim that it ran', async (why, given) => {
  vi.stubEnv('ORDEAL_REAL_TIME', '1');
  const apache = { version: '4.3.1', java: 'java', files: {} };
  const { result } = await runAnyTrial(given, '1', { apache });
  expect(result).toMatchObject({
    verdict: 'inconclusive',
    reason: `skipped on Apache Kafka, because it is about ${why}`,
  });
  expect([result.failedChecks ?? [], result.apacheKafka ?? result.realTime]).toEqual([
    [],
    undefined,
  ]);
});

it('names the segment size by version, and formats in the trial where nothing can be cached', () => {
  const [{ config }] = clusterOf(leaderCrash).nodes;
  const { settings } = config;
  const topicDefaults = { ...settings.topicDefaults, segmentBytes: 4_096 };
  const machineOn = (version) =>
    nodeMachine(
      { version, java: 'java', jars: '.', names: [], outputOf: () => null },
      { ...config, settings: { ...settings, topicDefaults } },
    );
  const small = { ...config, settings: { ...settings, topicDefaults } };
  expect(nodeProperties(small, '4.0.1')).toContain('\nlog.segment.bytes=4096');
  expect(nodeProperties(small, '4.1.0')).toContain('\ninternal.log.segment.bytes=4096');
  expect(machineOn('4.3.1').server.prepare).toContain('format');
});

it("formats a node's storage with only the properties that formatting reads", () => {
  const [{ config }] = clusterOf(leaderCrash).nodes;
  const filesWith = (settings) => {
    const outputOf = vi.fn(() => null);
    const apache = { version: '4.4.0', java: 'java', jars: '.', names: [], outputOf };
    nodeMachine(apache, config, { settings });
    return outputOf.mock.lastCall[0].files;
  };
  expect(filesWith({ 'num.io.threads': '2' })).toEqual(filesWith({}));
  expect(filesWith({ 'unstable.feature.versions.enable': 'true' })).not.toEqual(filesWith({}));
});

it('shows the checks the results for markers in the order of the request', () => {
  const markers = [2, 0, 1].map((producerId) => ({ producerId }));
  const response = { markers: markers.toReversed() };
  sortLikeRequest('WriteTxnMarkers', { markers }, response);
  expect(response).toEqual({ markers });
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

  it('is two releases for an upgrade, the older one first', () => {
    vi.stubEnv('JAVA_HOME', withFile('jdk', 'bin/java'));
    const [from, to] = ['3.9.1', '4.4.0'].map((one) => withFile(one, `kafka_2.13-${one}.jar`));
    expect(apacheKafkaIn(`${from}:${to}`)).toMatchObject({
      version: '3.9.1',
      upgrade: { version: '4.4.0' },
    });
    expect(() => apacheKafkaIn(`${to}:${from}`)).toThrow("set apache.upgrade to 'roll-back'");
  });

  it('is a usage error for a version without Maven', () => {
    vi.stubEnv('PATH', root);
    expect(() => apacheKafkaIn('4.4.99')).toThrow('install Maven to get Apache Kafka 4.4.99');
  });

  it('is a usage error without a broker, with an old one, or without Java', () => {
    expect(() => apacheKafkaIn(join(root, 'none'))).toThrow(/has no kafka_2.13-<version>.jar/);
    expect(() => apacheKafkaIn(withFile('old', 'kafka_2.13-3.6.2.jar'))).toThrow(/too old/);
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
    const loses = () => {
      bytes = Buffer.alloc(0);
      tail.dropDamaged();
    };
    return { tail, finds, loses };
  };
  const [first, second, other] = [batchAt(0, 0), batchAt(1, 0), batchAt(1, 1)];

  it('reports a batch once it is completely written', () => {
    const { finds } = follower();
    expect(finds(first, second.subarray(0, -1))).toEqual(['batch-appended 0']);
    expect(finds(first, second)).toEqual(['batch-appended 1']);
    expect(finds(first, second)).toEqual([]);
  });

  it('reports no truncation when a power loss takes batches below the log start', () => {
    const { tail, finds, loses } = follower();
    finds(first, second);
    tail.moveStart(1);
    loses();
    expect(finds()).not.toContain('log-truncated 1');
  });

  it('reports a truncation that was overwritten between two polls', () => {
    const { finds } = follower();
    finds(first, second);
    expect(finds(first, other)).toEqual(['log-truncated 1', 'batch-appended 1']);
  });

  it('reports a truncation after which its place is inside another batch', () => {
    const { finds } = follower();
    // Read as a batch header, any place in these bytes has a positive length.
    const value = Uint8Array.from({ length: 400 }, (_, at) => (at % 4 === 3 ? 99 : 0));
    const long = buildBatch({ records: [{ timestamp: 1, key: null, value, headers: [] }] });
    finds(first, second);
    expect(finds(long)).toEqual(['log-truncated 0', 'batch-appended 0']);
  });

  it('ends before the first batch that a power loss has damaged', () => {
    const { tail, finds } = follower();
    const third = batchAt(2, 0);
    const torn = Buffer.from(second).fill(9, second.length - 2);
    finds(first, second, third);
    finds(first, torn, third);
    tail.reopen();
    finds(first, torn, third);
    expect(tail.end).toBe(1);
  });

  it('reports a compaction, and neither a truncation nor a new start of the log', () => {
    const nameOf = (base, suffix = '') => `${String(base).padStart(20, '0')}.log${suffix}`;
    const [seen, none] = [[], Buffer.alloc(0)];
    let folder = {};
    const files = {
      list: () => Object.keys(folder),
      read: (path, position) => (folder[path.slice(1)] ?? none).subarray(position),
    };
    const tail = new LogTail({ node: 1, topicId: 'id', partition: 't-0' }, '', files, (one) =>
      seen.push(`${one.kind} ${one.baseOffset ?? one.to ?? one.end}`),
    );
    const finds = (...segments) => {
      folder = Object.fromEntries(segments);
      tail.poll();
      return seen.splice(0);
    };
    const active = [nameOf(2), none];
    finds([nameOf(0), first], [nameOf(1), second], active);
    expect(finds([nameOf(0, '.swap'), second], [nameOf(1), second], active)).toEqual([
      'log-compacting 2',
    ]);
    expect(finds([nameOf(0), second], active)).toEqual(['log-compacted 2']);
    tail.reopen();
    expect(finds([nameOf(0), second], [nameOf(2), batchAt(2, 0)]).slice(0, 2)).toEqual([
      'log-opened 2',
      'batch-appended 2',
    ]);
  });

  it('shares with another replica only what precedes their divergence', () => {
    const [a, b] = [follower(), follower()];
    a.finds(first, second);
    b.finds(first, other);
    expect([a.tail.commonEnd(b.tail), a.tail.commonEnd(a.tail)]).toEqual([1, 2]);
  });
});
