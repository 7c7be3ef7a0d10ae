let signal;
const server = Deno.serve({ port: 0, hostname: '127.0.0.1', onListen() {} }, async (request) => {
  signal = request.signal;
  return new Response(await request.text());
});
const body = new Response('a stream without duplex').body;
const response = await fetch(`http://127.0.0.1:${server.addr.port}`, { method: 'POST', body });
console.log(await response.text());
await server.shutdown();
console.log('aborted after the response', signal.aborted);

const folder = await Deno.makeTempDir();
await Deno.writeTextFile(`${folder}/a`, 'created', { create: undefined });
console.log(await Deno.readTextFile(`${folder}/a`));
await Deno.remove(folder, { recursive: true });

const removal = new AbortController();
addEventListener('load', () => console.log('removed'), { signal: removal.signal });
removal.abort();
addEventListener('load', { handleEvent: ({ type }) => console.log(type) });
globalThis.onunload = () => console.log('onunload');
globalThis.onunhandledrejection = (event) => {
  event.preventDefault();
  console.log(event.reason);
};
setTimeout(() => Promise.reject('rejected'), 1);
