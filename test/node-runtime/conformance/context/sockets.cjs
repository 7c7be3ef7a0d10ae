const storage = new (require('node:async_hooks').AsyncLocalStorage)();
const net = require('node:net');
const server = net.createServer((socket) => socket.end('x'));
server.listen(0, '127.0.0.1', () =>
  storage.run('client', () =>
    net.connect(server.address().port, '127.0.0.1').on('data', () => {
      console.log(storage.getStore());
      server.close();
    }),
  ),
);
