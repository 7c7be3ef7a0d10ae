import { once } from 'node:events';
import http from 'node:http';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { body, events, show } from './fixtures/kit.mjs';

const names = 'response abort aborted timeout end error';
const never = () => {};
for (const how of ['abort', 'destroy']) {
  await show(`${how} at once`, never, (to) => {
    const request = http.get(to);
    request[how]();
    return events(request, names);
  });
}
await show('signal', never, async (to, server) => {
  const controller = new AbortController();
  const client = events(http.get({ ...to, signal: controller.signal }), names);
  const [req, res] = await once(server, 'request');
  controller.abort();
  const seen = await Promise.all([client, events(req, names), events(res, 'finish')]);
  res.on('finish', () => console.log('finished without a peer')).end('late');
  return seen;
});
await show('timeout', never, (to) => {
  const request = http.get({ ...to, timeout: 20 });
  return events(
    request.on('timeout', () => request.destroy()),
    names,
  );
});
await show(
  'server timeout',
  (req) => req.setTimeout(20),
  (to) => events(http.get(to), names),
);
await show(
  'cut body',
  (req, res) => res.write('a', () => res.destroy()),
  async (to) => {
    const [res] = await once(http.get(to), 'response');
    return [await events(res.resume(), names), res.complete];
  },
);
await show('pipeline to a client that leaves', never, async (to, server) => {
  http.get(to, (res) => res.destroy());
  const [, res] = await once(server, 'request');
  const source = new Readable({ read() {} });
  source.push('a');
  return [await pipeline(source, res).catch((error) => error.code), source.destroyed];
});
await show(
  'continue and backpressure',
  (req, res) => req.pipe(res),
  async (to) => {
    const request = http.request({ ...to, method: 'PUT', headers: { Expect: '100-continue' } });
    request.on('continue', () => Readable.from(Array(30).fill(Buffer.alloc(1e5))).pipe(request));
    return (await body(request)).length;
  },
);
await show(
  'destroyed with an error',
  (req) => req.destroy(new Error('no')),
  async (to) => (await once(http.get(to), 'error'))[0].message,
);
