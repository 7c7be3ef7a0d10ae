/** What the page makes of the trace of a service that uses a third-party client. */
import { describe, expect, it } from 'vitest';
import { News } from '../../src/report/browser/play/news.ts';
import type { PageRecord } from '../../src/report/browser/record.ts';
import { everything, inWords, wantedBy } from '../../src/report/browser/selection.ts';
import { StateAt } from '../../src/report/browser/state-at.ts';
import { Timeline } from '../../src/report/browser/timeline.ts';
import { Traffic } from '../../src/report/browser/traffic/traffic.ts';

const at = (atMs: number, machine: string, fact: object): PageRecord =>
  ({ event: 1, atUs: atMs * 1000, machine, ...fact }) as PageRecord;
const observed = (atMs: number, machine: string, event: object): PageRecord =>
  at(atMs, machine, { is: 'observed', observed: { incarnation: 1, atUs: atMs * 1000, ...event } });
const start = (atMs: number, machine: string, incarnation: number): PageRecord[] => [
  at(atMs, machine, { is: 'process', change: 'start' }),
  observed(atMs, machine, { is: 'process', step: 'start', incarnation }),
];
const assigned = (atMs: number, machine: string, ...partitions: string[]): PageRecord =>
  observed(atMs, machine, { is: 'assignment', group: 'billing', generation: 1, partitions });
const request = {
  is: 'rpc',
  peer: 'pay1:32768',
  api: 'Produce',
  correlationId: 1,
  errors: [],
  failure: null,
};
const produce = { is: 'produce', acks: 'all', error: null, outcome: 'acknowledged', offset: 4 };
const shares = [{ memberId: 'kafkajs-1', assigned: ['orders-0'] }];

const records: PageRecord[] = [
  ...start(0, 'pay1', 1),
  ...start(0, 'pay2', 1),
  at(90, 'b1', {
    is: 'observation',
    observation: {
      kind: 'group-generation',
      node: 1,
      group: 'billing',
      generation: 1,
      members: ['kafkajs-1'],
      shares,
    },
  }),
  assigned(100, 'pay1', 'orders-0'),
  observed(150, 'load', { ...produce, partition: 'orders-0', count: 3, records: [] }),
  observed(200, 'pay1', { is: 'delivery', partition: 'orders-0', from: 0, to: 3, count: 3 }),
  at(210, 'b1', { ...request, step: 'received' }),
  at(220, 'b1', { ...request, step: 'answered' }),
  observed(220, 'pay1', {
    ...produce,
    atUs: 190_000,
    partition: 'paid-0',
    count: 1,
    records: [{ value: 'o7' }],
  }),
  observed(300, 'pay1', { ...produce, is: 'commit', group: 'billing', partition: 'orders-0' }),
  at(600, 'pay1', { is: 'process', change: 'exit' }),
  observed(600, 'pay1', { is: 'process', step: 'exit', code: 1 }),
  assigned(700, 'pay2', 'orders-0'),
  ...start(900, 'pay1', 2),
];

describe('a service on the page', () => {
  const timeline = new Timeline();
  timeline.append(records);
  const lane = timeline.lanes.get('pay1')!;

  it('has a lane at the top with its records, commits, partitions, crash and restart', () => {
    expect(timeline.order).toEqual(['pay1', 'pay2', 'b1', 'load']);
    expect(lane.operations.map(({ atUs, kind }) => [atUs, kind])).toEqual([
      [190_000, undefined],
      [200_000, 'delivery'],
      [300_000, 'commit'],
    ]);
    expect(lane.state.all.map(({ what, fromUs }) => [what, fromUs])).toEqual([
      ['up', 0],
      ['down', 600_000],
      ['up', 900_000],
    ]);
    expect(lane.roles.all).toEqual([{ what: 'owns orders-0', fromUs: 100_000, untilUs: 600_000 }]);
  });

  it('has its requests, which only the broker traced', () => {
    expect(timeline.messages.all).toMatchObject([
      { from: 'pay1', to: 'b1', receivedUs: 210_000, heardUs: 220_000 },
    ]);
  });

  it('is found by the content of its records, and by its group', () => {
    const found = (wanted: object): string[] =>
      records.filter(wantedBy({ ...everything, machine: 'pay1', ...wanted })).map(inWords);
    expect(found({ text: 'o7' })).toEqual([
      'produces 1 record to paid-0 at offset 4: acknowledged o7',
    ]);
    expect(found({ group: 'billing', partition: 'orders-0' })).toEqual([
      'commits offset 4 of orders-0 for group billing: acknowledged',
    ]);
  });

  it('is counted in the traffic chart, apart from the load', () => {
    expect(new Traffic().upTo(records)).toMatchObject({
      answered: [6, 0],
      received: [6, 0],
      produced: [2, 0],
      failed: [0, 0],
    });
  });

  it('is named by its machine as a member of its group', () => {
    const states = new StateAt();
    expect(states.upTo(records, timeline.placeAt(500_000)).membersOf('billing')).toEqual([
      ['pay1', ['orders-0']],
    ]);
    const { services } = states.upTo(records, records.length);
    expect(services.all.get('pay1')).toMatchObject({
      starts: 2,
      received: 3,
      produced: 1,
      lastEnd: 'exit code 1',
    });
    expect(['pay1', 'pay2'].map((name) => services.ownedBy(name))).toEqual([[], ['orders-0']]);
  });

  it('is in the recent events of play', () => {
    expect(new News().upTo(records, 3).map(({ text, isBad }) => [text, isBad])).toEqual([
      ['pay1 restarts', false],
      ['pay2 is assigned orders-0 in generation 1 of group billing', false],
      ['pay1 exits with code 1', true],
    ]);
  });
});
