// Runs in a network namespace, and relays its TCP connections to and from Ordeal over Unix sockets.
// Each of those starts with a header of `host port`. It ends when standard input closes.
// A line of the input is `listen <port>` or `allow <port>`, and is acknowledged with a line.
import { spawnSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { connect, createServer } from 'node:net';
import process from 'node:process';
import { createInterface } from 'node:readline';
import { NameServer } from './name-server.js';

const [role, ip, outbound, inbound] = process.argv.slice(2);
const isGateway = role === 'gateway';
const headerBytes = 300;
const names = new NameServer();

function relay(one, other) {
  for (const [from, to] of [
    [one, other],
    [other, one],
  ])
    from
      .setNoDelay(true)
      .on('error', () => to.destroy())
      .pipe(to);
}

function listen(port, host) {
  const server = createServer((socket) => {
    const { localAddress } = socket;
    const ordeal = connect(outbound);
    ordeal.write(`${names.nameOf(localAddress)} ${port}`.padEnd(headerBytes));
    relay(socket, ordeal);
  });
  // A host need not have IPv6.
  return new Promise((done) => server.on('error', done).listen({ port, host }, done));
}

function acceptInbound(socket) {
  const readHeader = () => {
    const header = socket.read(headerBytes);
    if (header === null) return;
    socket.off('readable', readHeader);
    const [host, port] = String(header).trim().split(' ');
    relay(socket, connect({ host, port: Number(port) }));
  };
  socket.on('error', () => {}).on('readable', readHeader);
}

if (isGateway) {
  const dns = createSocket('udp4').on('message', (query, { port, address }) => {
    const response = names.respond(query);
    if (response !== null) dns.send(response, port, address, () => {});
  });
  await new Promise((done) => dns.bind(53, inbound, done));
} else await new Promise((done) => createServer(acceptInbound).listen(inbound, done));

console.log('ready');
for await (const line of createInterface({ input: process.stdin })) {
  const [command, port] = line.split(' ');
  for (const host of command === 'allow' ? [] : isGateway ? ['0.0.0.0'] : ['127.0.0.1', '::1'])
    await listen(Number(port), host);
  for (const family of isGateway ? ['-4'] : ['-4', '-6'])
    spawnSync(ip, `${family} rule add pref 10 ipproto tcp sport ${port} lookup local`.split(' '));
  console.log('done');
}
process.exit(0);
