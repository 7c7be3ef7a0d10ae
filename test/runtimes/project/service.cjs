/** Reaches each server without a client package, and uses Lua and Brotli. */
const assert = require('node:assert');
const { once } = require('node:events');
const { connect } = require('node:net');
const { brotliCompressSync, brotliDecompressSync } = require('node:zlib');

async function ask(host, port, request) {
  const socket = connect(port, host);
  socket.write(request);
  const [response] = await once(socket, 'data');
  socket.destroy();
  return String(response);
}

async function main() {
  const script = '*3\r\n$4\r\nEVAL\r\n$8\r\nreturn 7\r\n$1\r\n0\r\n';
  assert.equal(await ask('cache', 6379, script), ':7\r\n');
  assert.match(await ask('db', 5432, '\0\0\0\x10\0\x03\0\0user\0a\0\0'), /server_version/);
  assert.equal(brotliDecompressSync(brotliCompressSync('text')), 'text');
  require('ordeal/process').report('done', {});
}
main();
