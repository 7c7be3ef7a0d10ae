import { once } from 'node:events';
import net from 'node:net';
import { closed, events } from '../http/fixtures/kit.mjs';

const host = '127.0.0.1';
async function pair(options = {}) {
  const server = net.Server(options).listen(0, host);
  await once(server, 'listening');
  const client = net.connect({ host, port: server.address().port });
  const [[peer]] = await Promise.all([once(server, 'connection'), once(client, 'connect')]);
  server.close();
  return [client, peer];
}

let [client, peer] = await pair({ allowHalfOpen: true });
peer.resume().on('end', () => peer.end(peer.readyState));
console.log('half-close', (await client.end('a').toArray()).join(''));

[client, peer] = await pair();
peer.resetAndDestroy();
console.log('reset', await events(client, 'end error'));

[client, peer] = await pair();
peer.end();
await closed(client);
console.log('late write', (await new Promise((resolve) => client.write('a', resolve))).code);

[client, peer] = await pair();
await once(client.setTimeout(10), 'timeout');
client.cork();
client.write('é');
console.log('timeout', client.readyState, client.bytesWritten);
// The peer never reads these bytes, and the process ends all the same.
client.end();
peer.end();

const server = net.createServer().listen(0, host);
await once(server, 'listening');
const { port } = server.address();
const [taken] = await once(net.createServer().listen(port, host), 'error');
console.log(taken.message.replace(port, 'PORT'));
await closed(server.close());
client = net.connect({ host: 'localhost', family: 4, port });
console.log(client.remoteAddress, await events(client, 'lookup connect error'));
