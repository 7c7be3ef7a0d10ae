import { describe, expect, it } from 'vitest';
import { virtualStacksIn } from '../../src/processes/stacks/jvm.ts';
import { keepsLines } from '../../src/processes/stacks/node.ts';

describe('the lines of a file that Node runs', () => {
  const source = `import type { Order } from './order.ts';
const pay = async <T extends Order>(order: T): Promise<void> => {
  await send(order as Order);
  await commit(order!.offset);
};`;
  const keeps = (code, line) => {
    const running = code.split('\n').slice(0, line);
    return keepsLines({ name: '', path: 'main.ts', line, running }, source);
  };

  it('are kept if types are replaced by spaces', () => {
    const stripped = `
const pay = async                  (order   )                => {
  await send(order         );
  await commit(order .offset);`;
    expect([keeps(source, 4), keeps(stripped, 4)]).toEqual([true, true]);
  });

  it.each([
    [
      'removes a line',
      'const pay = async (order) => {\n  await send(order);\n  await commit(order.offset);',
      3,
    ],
    ['adds a line', `\n${source}`, 4],
    [
      'joins all lines',
      'const pay=async order=>{await send(order);await commit(order.offset)};',
      1,
    ],
  ])('are not kept by a loader that %s', (_, code, line) => {
    expect(keeps(code, line)).toBe(false);
  });
});

it("reads the agent's stacks of virtual threads, without loaders, modules and ended threads", () => {
  const frames = [
    'java.base@25/java.lang.VirtualThread.park(VirtualThread.java:738)',
    'app//shop.Billing.serve(Billing.java:33)',
    'Main.run(Unknown Source)',
  ];
  const text = `a log line\nordeal-virtual-thread:[]\nordeal-virtual-thread:[${frames.join(', ')}]\n`;
  expect(virtualStacksIn(text)).toEqual([
    [
      { name: 'java.lang.VirtualThread.park', path: 'java/lang/VirtualThread.java', line: 738 },
      { name: 'shop.Billing.serve', path: 'shop/Billing.java', line: 33 },
      { name: 'Main.run', path: 'Main.java', line: 0 },
    ],
  ]);
});
