import { symlinkSync } from 'node:fs';
import { resolve } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { client, consumer } from '../../init/trials/project.ts';
import { ScenarioFolder } from '../scenario-folder.ts';

const folder = new ScenarioFolder();
afterAll(() => folder.remove());
symlinkSync(resolve(import.meta.dirname, '../../../node_modules'), folder.file('node_modules'));

async function outcomeWith({ dropped, count }) {
  const each = `if (message.offset !== '${dropped}') await send('paid', message.value);`;
  folder.write('billing.mjs', client + consumer(each, 'orders'));
  folder.write(
    'shop.ts',
    `import { flow } from 'ordeal';
    export default { name: 'shop', description: 'Each order is paid.',
      topics: [{ name: 'orders', partitions: 1 }, { name: 'paid' }],
      machines: { billing: { entry: new URL('./billing.mjs', import.meta.url) } },
      addresses: { cluster: ['localhost:9092'] }, faults: {}, phases: { chaosMs: 3000, calmMs: 0 },
      load: [{ topic: 'orders', count: ${count}, record: (n) => ({ value: 'o' + n }) }],
      expect: [flow({ from: 'orders', to: 'paid', id: ({ value }) => value })] };`,
  );
  const { code } = await folder.ordeal('run', 'shop.ts', '--seed=1', '-j1', '--no-shrink');
  const { replayed } = JSON.parse(folder.read('reports/latest/results.json'));
  return [code, ...replayed.map(({ outcome }) => outcome)];
}

it('calls a failure fixed after an edit of the service, and not after a shorter load', async () => {
  expect(await outcomeWith({ dropped: 7, count: 10 })).toEqual([1]);
  expect(await outcomeWith({ dropped: 7, count: 5 })).toEqual([0, 'no longer reached']);
  expect(await outcomeWith({ dropped: -1, count: 10 })).toEqual([0, 'fixed']);
});
