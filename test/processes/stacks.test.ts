import { describe, expect, it } from 'vitest';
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
