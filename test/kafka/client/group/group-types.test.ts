import { expect, it } from 'vitest';
import {
  type GroupConsumerOptions,
  resolveGroupSettings,
} from '../../../../src/kafka/client/group/group-types.ts';
import { GroupLab } from './group-lab.ts';
import { memberSettings } from './scripted-world.ts';

const { settings } = await new GroupLab().parts();
const resolved = (options: Partial<GroupConsumerOptions>) =>
  resolveGroupSettings({ groupId: 'g', ...options }, settings);

it('a consumer of a group has Kafka’s defaults, unless it is told otherwise', () => {
  expect(resolved({})).toMatchObject({
    member: memberSettings,
    protocol: 'classic',
    assignors: [{ name: 'range' }, { name: 'cooperative-sticky' }],
    remoteAssignor: null,
    maxPollRecords: 500,
    autoCommit: true,
    autoCommitIntervalUs: 5_000_000,
    apiTimeoutUs: 60_000_000,
  });
  const told = { remoteAssignor: 'range', maxPollRecords: 2 ** 31 - 1 };
  expect(resolved({ ...told, clientRack: 'r' })).toMatchObject({ ...told, member: { rack: 'r' } });
});

it.each([
  { assignors: [] },
  { maxPollRecords: 0 },
  { sessionTimeoutMs: 2 ** 31 },
  { maxPollIntervalMs: 1.5 },
  { heartbeatIntervalMs: 45_000 },
])('a consumer of a group refuses %j', (options) => {
  expect(() => resolved(options)).toThrow(`${Object.keys(options)} must`);
});
