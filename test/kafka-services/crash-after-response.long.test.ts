import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import { flow, trial } from '../../src/index.ts';
import { writePackage } from '../node-runtime/stage.ts';
import { id, script } from './kit.ts';

const source = `import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
createServer(async (request, response) => {
  const body = await text(request);
  response.end();
  await fetch('http://bank/', { method: 'POST', body });
}).listen(3000);`;

it.each([1, 2, 3, 4, 5, 6])(
  'delivers the response before a crash after it: seed %i',
  async (seed) => {
    const http = 'http://api:3000/';
    const entry = pathToFileURL(`${writePackage({ 'main.mjs': source })}/main.mjs`);
    const given = {
      name: 'api',
      description: 'Every accepted request is passed on.',
      cluster: false,
      machines: { api: { entry } },
      load: [{ http, perSecond: 2, request: (n) => ({ body: { id: `o${n}` } }) }],
      expect: [flow({ from: { http }, to: { http: 'http://bank/' }, id })],
      ...script({
        kind: 'at-effect',
        target: 'api',
        operation: 'respond 200',
        actions: ['crash-after'],
        durationMs: 9_000,
      }),
    };
    const { violations } = (await trial(given, { seed })).result;
    expect(violations).toMatchObject([{ property: 'flow-at-least-once' }]);
  },
);
