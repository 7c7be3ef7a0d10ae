const hostname = '127.0.0.1';
const failure = (error: Error) => console.log(error.name, error.message);
const listener = Deno.listen({ hostname, port: 0 });
const { port } = listener.addr;
try {
  Deno.listen({ hostname, port });
} catch (error) {
  failure(error);
}
const serving = (async () => {
  for await (const conn of listener) conn.readable.pipeTo(conn.writable).catch(() => {});
  console.log('listener ended');
})();

const conn = await Deno.connect({ hostname, port });
console.log(conn.remoteAddr.port === port, conn.remoteAddr.hostname, conn.localAddr.port > 0);
console.log(await conn.write(new TextEncoder().encode('echo me')));
await conn.closeWrite();
let text = '';
const target = new Uint8Array(3);
for (let count = await conn.read(target); count !== null; count = await conn.read(target)) {
  text += new TextDecoder().decode(target.subarray(0, count));
}
console.log(text, await conn.read(target));
conn.close();
await conn.read(target).catch(failure);

const silent = await Deno.connect({ hostname, port });
const reading = silent.read(target).catch(failure);
setTimeout(() => silent.close(), 5);
await reading;
listener.close();
await serving;
await Deno.connect({ hostname, port }).catch(failure);
// An open listener without a pending accept does not keep the process alive.
Deno.listen({ hostname, port: 0 });
