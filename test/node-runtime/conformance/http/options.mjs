import { createHash } from 'node:crypto';
import { once } from 'node:events';
import http from 'node:http';

const options = {
  uniqueHeaders: ['x-list'],
  shouldUpgradeCallback: (request) => request.url === '/socket',
};
const server = http.createServer(options, (request, response) => {
  const { url, signal, rawHeaders } = request;
  if (url === '/hang') {
    signal.onabort = () => server.emit('aborted');
    return server.emit('hanging');
  }
  console.log(url, rawHeaders.filter((_, at) => at % 2 === 0).join(), request.headers['x-list']);
  response.writeInformation(102, { 'x-step': '1' });
  response.setHeader('x-list', ['a', 'b']).end();
  response.on('close', () => console.log('aborted', signal.aborted));
});
server.on('upgrade', (request, socket) => {
  const key = `${request.headers['sec-websocket-key']}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`;
  const accept = createHash('sha1').update(key).digest('base64');
  socket.write('HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n');
  socket.write(`Sec-WebSocket-Accept: ${accept}\r\n\r\n`);
  // A text frame, and a frame that closes with the code 1000.
  socket.write(Uint8Array.of(0x81, 2, 104, 105, 0x88, 2, 3, 232));
  socket.once('data', () => socket.end());
});
await once(server.listen(0, '127.0.0.1'), 'listening');
const { port } = server.address();

for (const more of [
  { path: '/bare', setDefaultHeaders: false, headers: { Host: 'a' } },
  { path: '/unique', uniqueHeaders: ['x-list'], headers: { 'x-list': ['c', 'd'] } },
  { path: '/other', headers: { Connection: 'Upgrade', Upgrade: 'other' } },
]) {
  const request = http.get({ host: '127.0.0.1', port, agent: false, ...more });
  request.on('information', ({ statusCode }) => console.log(statusCode));
  const [response] = await once(request, 'response');
  await once(response.resume(), 'end');
  await new Promise((resolve) => setTimeout(resolve, 20));
  console.log(response.headers['x-list']);
}
const hanging = http.get({ host: '127.0.0.1', port, path: '/hang' }).on('error', () => {});
await once(server, 'hanging');
hanging.destroy();
await once(server, 'aborted');

const socket = new WebSocket(`ws://127.0.0.1:${port}/socket`);
socket.onmessage = (event) => console.log(event.data, event instanceof MessageEvent);
const [closed] = await once(socket, 'close');
console.log(closed.code, closed instanceof CloseEvent, http.isValidHeaderName('a b'));
server.close();
