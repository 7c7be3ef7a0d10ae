import { expect, it } from 'vitest';
import type { PageRecord } from '../../src/report/browser/record.ts';
import { Traffic } from '../../src/report/browser/traffic/traffic.ts';

const heard = (atMs: number, errors: string[] = []): PageRecord =>
  ({
    is: 'rpc',
    step: 'heard',
    api: 'Produce',
    atUs: atMs * 1000,
    errors,
  }) as unknown as PageRecord;

it('the curve of writes counts those answered and those that failed, by half seconds', () => {
  const traffic = new Traffic();
  const first = [heard(100), heard(200), heard(600, ['NOT_LEADER_OR_FOLLOWER'])];
  traffic.upTo(first);
  const curves = traffic.upTo([...first, heard(1_100), heard(1_600)]);
  expect(curves.atUs).toEqual([500_000, 1_000_000, 1_500_000, 2_000_000]);
  expect(curves.answered).toEqual([4, 0, 2, 2]);
  expect(curves.failed).toEqual([0, 2, 0, 0]);
});
