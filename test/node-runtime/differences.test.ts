/** Behaviour that a conformance program cannot compare with real Node. */
import { expect, it } from 'vitest';
import { linesOf } from './stage.ts';

it('stamps events with the time of the process', async () => {
  const lines = await linesOf(`
    const events = [];
    class Own extends Event {}
    setTimeout(() => events.push(...[Own, CustomEvent, MessageEvent].map((E) => new E('x'))), 20);
    const signal = AbortSignal.timeout(50);
    for (const one of [signal, AbortSignal.any([signal])]) {
      one.onabort = (event) => events.push(event, { timeStamp: event.timeStamp });
    }
    setTimeout(() => console.log(events.map((event) => event.timeStamp).join()), 90);
  `);
  expect(lines).toEqual(['20,20,20,50,50,50,50']);
});

it('loads the modules that NODE_OPTIONS names', async () => {
  const env = { NODE_OPTIONS: '--import=./b.mjs --max-old-space-size=64 -r "./a a.cjs"' };
  const files = {
    'a a.cjs': 'console.log(1)',
    'b.mjs': 'await null; console.log(2)',
    'package.json': '{}',
  };
  expect(await linesOf('console.log(3)', { env, files })).toEqual(['1', '2', '3']);
});

it.each([
  ['async_hooks.createHook', `require('async_hooks').createHook({ init() {} }).enable()`, {}],
  [
    `PerformanceObserver for 'dns'`,
    `new PerformanceObserver(() => {}).observe({ type: 'dns' })`,
    {},
  ],
  ['--conditions in NODE_OPTIONS', '', { NODE_OPTIONS: '--conditions dev' }],
  ['TZ=Nowhere/Land', 'new Date().getHours()', { TZ: 'Nowhere/Land' }],
])('warns once that %s has no effect', async (feature, source, env) => {
  expect(await linesOf(`${source};${source}`, { env })).toEqual([
    expect.stringContaining(`[ORDEAL_IGNORED] ${feature} has no effect`),
  ]);
});
