import { once } from 'node:events';
import net from 'node:net';

const server = net.createServer((socket) => socket.end('abcdefghij'));
await once(server.listen({ port: 0, host: '127.0.0.1', fd: undefined }), 'listening');
for (const buffer of [Buffer.alloc(4), () => Buffer.alloc(3)]) {
  const callback = (length, filled) => {
    const text = filled.toString('utf8', 0, length);
    console.log(text, filled === buffer);
    if (text[0] !== 'a') return true;
    setTimeout(() => {
      console.log('resume');
      socket.resume();
    }, 20);
    return false;
  };
  const { port } = server.address();
  const socket = net.connect({ host: '127.0.0.1', port, onread: { buffer, callback } });
  socket.on('data', () => console.log('data')).on('end', () => console.log('end'));
  await once(socket, 'close');
}
server.close();
