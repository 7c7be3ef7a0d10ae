import { AsyncLocalStorage } from 'node:async_hooks';
import { once } from 'node:events';
import http from 'node:http';
import net from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { body, closed, show } from './fixtures/kit.mjs';

const ok = (req, res) => res.end('ok');
const single = () => new http.Agent({ keepAlive: true, maxSockets: 1 });
const count = (lists) => Object.values(lists).flat().length;
await show('context', ok, async (to) => {
  const [storage, agent] = [new AsyncLocalStorage(), single()];
  const get = (id) =>
    new Promise((resolve) =>
      storage.run(id, () =>
        http.get({ ...to, agent }, (res) => res.resume() && resolve(storage.getStore())),
      ),
    );
  return Promise.all([1, 2, 3].map(get));
});
await show('reuse', ok, async (to) => {
  const first = http.get(to, (res) => res.resume());
  await closed(first);
  const { timeout } = first.socket;
  const second = http.get(to);
  return [timeout, second.reusedSocket, await body(second)];
});
await show('an unread response holds its socket', ok, async (to) => {
  const agent = single();
  const [res] = await once(http.get({ ...to, agent }), 'response');
  const second = body(http.get({ ...to, agent }));
  await sleep(20);
  const waiting = count(agent.requests);
  res.resume();
  return [waiting, await second];
});
await show('a free socket expires', ok, async (to) => {
  const agent = new http.Agent({ keepAlive: true, timeout: 20 });
  const request = http.get({ ...to, agent }, (res) => res.resume());
  const [socket] = await once(request, 'socket');
  await closed(socket);
  return [socket.readableEnded, count(agent.freeSockets), agent.totalSocketCount];
});
await show('a busy connection outlives close()', ok, async (to, server) => {
  const agent = single();
  server.prependOnceListener('request', () => server.close());
  return [await body(http.get({ ...to, agent })), await body(http.get({ ...to, agent }))];
});
await show('subclass', ok, (to) => {
  class Redirecting extends http.Agent {
    createConnection(options, ready) {
      console.log('overridden');
      setImmediate(() => ready(null, net.connect(to)));
    }
  }
  return body(http.get({ ...to, agent: new Redirecting() }));
});
await show('wrong protocol', ok, (to) => {
  try {
    http.get({ ...to, protocol: 'https:' });
  } catch (error) {
    return error.code;
  }
});
await show('upgrade', ok, async (to, server) => {
  const head = 'HTTP/1.1 101 OK\r\nConnection: upgrade\r\nUpgrade: x\r\n\r\n';
  server.on('upgrade', (req, socket) => socket.end(`${head}hello`).resume());
  const request = http.get({ ...to, headers: { Connection: 'upgrade', Upgrade: 'x' } });
  const [, socket, first] = await once(request, 'upgrade');
  return `${first}${Buffer.concat(await socket.toArray())}`;
});
