import { expect, it } from 'vitest';
import { listMachines } from '../../src/harness/faults/topology.ts';
import { listInWords } from '../../src/report/text/words.ts';
import { traceWindow } from '../../src/sweep/results/pages/trace-window.ts';

const brokers = Array.from({ length: 100 }, (_, at) => `b${at + 1}`);

it('shortens long lists of machines', () => {
  expect(listMachines([...brokers, 'k1', 'k2', 'a1'])).toBe('b1 to b100, k1, k2, a1');
  expect(listInWords(brokers)).toBe('b1, b2, b3 and 97 more');
});

it("keeps each metadata record once in a page's outline, and all faults", () => {
  const committed = (offset: number) =>
    brokers.map((machine, node) => {
      const observation = { kind: 'partition-committed', node, offset, partition: `t-${offset}` };
      return { atUs: offset, machine, is: 'observation', observation };
    });
  const records = [
    ...[1, 2, 3].flatMap(committed),
    { atUs: 4, machine: '', is: 'fault', id: 0 },
    ...Array.from({ length: 1_000 }, (_, at) => ({ atUs: 5 + at, machine: 'b1', is: 'rpc' })),
  ];
  const { lines } = traceWindow(
    records.map((one) => JSON.stringify(one)),
    2_000,
    8_000,
  );
  const outline = lines.map((line) => JSON.parse(line)).filter(({ is }) => is !== 'rpc');
  expect(outline.map(({ atUs }) => atUs)).toEqual([1, 2, 3, 4]);
});
