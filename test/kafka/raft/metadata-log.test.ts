import { describe, expect, it } from 'vitest';
import type { Host } from '../../../src/host/host.ts';
import { Delivery } from '../../../src/kafka/raft/delivery.ts';
import type { MetadataLog } from '../../../src/kafka/raft/metadata-log.ts';
import {
  isPromise,
  moveQuorumAside,
  openMetadataLog,
} from '../../../src/kafka/raft/quorum-directory.ts';
import { readRecords } from '../../../src/kafka/records/reader.ts';
import { configOf } from './cluster.ts';
import { onDisk } from './on-disk.ts';

const one = new Map([[1, 'AAAAAAAAAAAAAAAAAAABAQ']]);
const two = new Map([...one, [2, 'AAAAAAAAAAAAAAAAAAABAg']]);
const all = 1_000_000;

function open(host: Host, directory: string, vouchedFor = 0, nodeId = 1) {
  const told: unknown[] = [];
  const listener = {
    onCommitted: (batch: unknown) => told.push(batch),
    onSnapshot: (snapshot: unknown) => told.push(snapshot),
    snapshotRecords: () => [],
    onLeading: (epoch: number) => told.push(`leading ${epoch}`),
    onNotLeading: () => told.push('not leading'),
    onLeaderChanged: (leader: number, epoch: number) => told.push(`${leader} in ${epoch}`),
  };
  const config = configOf(nodeId, 3);
  host.disk.makeDirectory(directory);
  const stopped = Object.create(host, {
    clock: { value: { wallMs: () => 7 } },
    log: { value: () => {} },
  });
  const log = openMetadataLog({ host: stopped, config, observe: () => {} }, directory, vouchedFor);
  return { log, told, delivery: new Delivery(listener, log) };
}

const bind = (log: MetadataLog, epoch: number, directories: typeof one): void =>
  log.appendVoters(epoch, { ...log.voters, offset: log.endOffset, directories });

/** Voters at 0 and 4, a LeaderChange at 1, and data at 2 and 3. */
function filled(host: Host) {
  const opened = open(host, 'data');
  bind(opened.log, 1, one);
  opened.log.appendLeaderChange(2, { leaderId: 1, voters: [1, 2], grantingVoters: [2] });
  opened.log.append(2, [Uint8Array.of(5), Uint8Array.of(6)]);
  bind(opened.log, 2, two);
  return opened;
}

describe('the metadata log', () => {
  it('knows the last voters that it wrote, fetched or found, and those before after a cut', () =>
    onDisk(async (host) => {
      const { log } = filled(host);
      const follower = open(host, 'follower').log;
      expect(follower.appendAsFollower(log.read(2, all), 2)).toBe(false);
      expect([follower.voters.offset, follower.latestEpoch]).toEqual([-1, 0]);
      expect(follower.appendAsFollower(log.read(0, all), 2)).toBe(true);
      expect([log.voters.offset, log.voters.directories]).toEqual([4, two]);
      await log.close();
      for (const each of [follower, open(host, 'data').log]) {
        const voters = [5, 4, 0].map((end) => {
          each.truncateTo(end, 0);
          return [each.voters.offset, each.voters.directories];
        });
        expect(voters).toEqual([
          [4, two],
          [0, one],
          [-1, new Map()],
        ]);
      }
    }));

  it('knows no voters of a later epoch, which it was sent and has left out', () =>
    onDisk((host) => {
      const follower = open(host, 'follower').log;
      follower.appendAsFollower(filled(host).log.read(0, all), 1);
      const { endOffset, voters } = follower;
      expect([endOffset, voters.offset, voters.directories]).toEqual([1, 0, one]);
    }));

  it('writes a LeaderChange as Kafka does', () =>
    onDisk((host) => {
      const [record] = readRecords(filled(host).log.read(1, all), 0);
      expect(Buffer.from(record?.key ?? []).toString('hex')).toBe('00000002');
      const [version, leader, voters, granting] = [
        '0000',
        '00000001',
        '0300000001000000000200',
        '020000000200',
      ];
      expect(Buffer.from(record?.value ?? []).toString('hex')).toBe(
        `${version}${leader}${voters}${granting}00`,
      );
    }));

  it('credits a flush with neither what came after it began nor what was cut meanwhile', () =>
    onDisk(async (host) => {
      const { log } = filled(host);
      const flushed = log.flush();
      bind(log, 2, two);
      expect(log.flushReaches).toBe(5);
      log.truncateTo(4, 0);
      bind(log, 3, two);
      await flushed;
      expect(log.flushReaches).toBe(4);
    }));

  it('may lack what was vouched for only on an observer', () =>
    onDisk((host) => {
      expect(() => open(host, 'data', 1)).toThrow('data ends at offset 0, though 1 were committed');
      expect(open(host, 'data', 1, 4).log.endOffset).toBe(0);
    }));
});

describe('the listener', () => {
  it('gets whole batches below the high watermark, once, and the quorum’s own empty', () =>
    onDisk((host) => {
      const { delivery, told } = filled(host);
      for (const highWatermark of [2, 2, 1]) delivery.committed(highWatermark);
      expect([delivery.nextOffset, told.length]).toEqual([2, 2]);
      delivery.committed(4);
      const batch = { leaderEpoch: 2, appendTimeMs: 7 };
      expect(told.slice(1)).toEqual([
        { ...batch, baseOffset: 1, lastOffset: 1, records: [] },
        { ...batch, baseOffset: 2, lastOffset: 3, records: [Uint8Array.of(5), Uint8Array.of(6)] },
      ]);
    }));

  it('hears once of each change of leader or epoch, and first that it leads no more', () =>
    onDisk((host) => {
      const { delivery, told } = open(host, 'data');
      for (const epoch of [1, 1, 2]) {
        delivery.leaderChanged(1, epoch, true);
        delivery.leading(epoch);
      }
      for (const leader of [-1, -1, 2]) delivery.leaderChanged(leader, 2, false);
      expect(told.join(', ')).toBe(
        '1 in 1, leading 1, not leading, 1 in 2, leading 2, not leading, -1 in 2, 2 in 2',
      );
    }));
});

describe('the quorum’s directory', () => {
  const name = '__cluster_metadata-0';

  it('holds promises in its election and its segments only', () => {
    const promises = [name, `${name}/quorum-state`, `${name}/0.log`];
    const others = [`${name}/0.index`, `${name}/quorum-state.tmp`, `${name}1/0.log`, 'a-0/0.log'];
    expect([...promises, ...others].filter(isPromise)).toEqual(promises);
  });

  it('is moved aside to a name that is free, if it is there', () =>
    onDisk(({ disk }) => {
      disk.makeDirectory(`data/${name}`);
      const moved = [moveQuorumAside(disk, 'data'), moveQuorumAside(disk, 'data')];
      expect(moved).toEqual([`data/${name}.damaged`, `data/${name}.2.damaged`]);
      expect([`data/${name}`, ...moved].map((path) => disk.exists(path))).toEqual([
        false,
        true,
        false,
      ]);
    }));
});
