import { describe, expect, it } from 'vitest';
import { checkedLine, withChecksum } from '../../../src/kafka/log/durable-file.ts';
import { QuorumStateFile } from '../../../src/kafka/raft/quorum-state-file.ts';
import { RefusalError } from '../../../src/kafka/refusal.ts';
import { onDisk } from './on-disk.ts';

const election = {
  epoch: 7,
  leaderId: -1,
  votedKey: { id: 2, directoryId: 'AAAAAAAAAAAAAAAAAAABAg' },
};

describe('the quorum-state file', () => {
  it('survives a power loss once it was written', async () => {
    await onDisk(
      async ({ disk }) => {
        const file = new QuorumStateFile(disk, 'data');
        expect(file.read()).toBeNull();
        await disk.syncDirectory('');
        await file.write({ epoch: 6, leaderId: 1, votedKey: null }, 0);
        await file.write(election, 3);
      },
      ({ disk }) => {
        expect(new QuorumStateFile(disk, 'data').read()).toEqual({ election, durableOffset: 3 });
      },
    );
  });

  it('ends as the last of several writes has it, however short that is', async () => {
    await onDisk(async ({ disk }) => {
      disk.open('data/quorum-state.tmp', true).write(0, new Uint8Array(500).fill(65));
      const file = new QuorumStateFile(disk, 'data');
      const forZero = { ...election, votedKey: { ...election.votedKey, id: 0 } };
      for (const last of [forZero, { ...election, votedKey: null }]) {
        if (file.exists()) void file.write(election, 1);
        void file.write(last, 2);
        await file.settled;
        expect(file.read()).toEqual({ election: last, durableOffset: 2 });
      }
    });
  });

  it('holds what Kafka writes, how much of the log is durable, and a checksum', async () => {
    await onDisk(async ({ disk }) => {
      await new QuorumStateFile(disk, 'data').write(election, 3);
      const file = disk.open('data/quorum-state');
      const line = checkedLine(new TextDecoder().decode(file.read(0, file.size())));
      expect(JSON.parse(line ?? '')).toEqual({
        leaderId: -1,
        leaderEpoch: 7,
        votedId: 2,
        votedDirectoryId: 'AAAAAAAAAAAAAAAAAAABAg',
        durableOffset: 3,
        data_version: 1,
      });
    });
  });

  it('refuses the node where it is damaged', async () => {
    await onDisk(({ disk }) => {
      for (const text of [
        '',
        '{"leaderId":',
        '{}',
        '[]',
        withChecksum('{"leaderId":1,"leaderEpoch":2,"votedId":-1}'),
        withChecksum('{"leaderId":1}').replace('1', '2'),
      ]) {
        const file = disk.open('data/quorum-state', true);
        file.truncate(0);
        file.write(0, new TextEncoder().encode(text));
        expect(() => new QuorumStateFile(disk, 'data').read()).toThrow(RefusalError);
      }
    });
  });
});
