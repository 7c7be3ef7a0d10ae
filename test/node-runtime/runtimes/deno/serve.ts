let noticeSlow = () => {};
const server = Deno.serve(
  { hostname: '127.0.0.1', port: 0, onListen: ({ hostname }) => console.log('on', hostname) },
  async (request, info) => {
    const { pathname } = new URL(request.url);
    if (pathname === '/throw') throw new Error('planted');
    if (pathname === '/nothing') return undefined;
    if (pathname === '/empty') return new Response(null, { status: 204 });
    if (pathname === '/stream') return new Response(request.body);
    if (pathname === '/slow') {
      noticeSlow();
      await new Promise((resolve) => setTimeout(resolve, 30));
      return new Response('slow');
    }
    const headers = [
      ['set-cookie', 'a=1'],
      ['set-cookie', 'b=2'],
    ];
    const seen = [request.method, request.headers.get('x-id'), await request.text()];
    return Response.json([...seen, info.remoteAddr.transport], { status: 201, headers });
  },
);
const base = `http://127.0.0.1:${server.addr.port}`;
async function call(path: string, init?: RequestInit) {
  const response = await fetch(base + path, init);
  const { headers } = response;
  const shown = [
    headers.get('content-type'),
    headers.get('content-length'),
    headers.getSetCookie().join(),
  ];
  console.log(path, response.status, JSON.stringify([await response.text(), ...shown]));
}
await call('/json', { method: 'POST', body: 'sent', headers: { 'x-id': '7' } });
await call('/json', { method: 'HEAD' });
await call('/throw');
await call('/nothing');
await call('/empty');
console.log(
  await (await fetch(`${base}/stream`, { method: 'PUT', body: 'x'.repeat(200_000) }))
    .text()
    .then((text) => text.length),
);
try {
  Deno.serve({ hostname: '127.0.0.1', port: server.addr.port }, () => new Response());
} catch (error) {
  console.log(error instanceof Deno.errors.AddrInUse);
}

// A graceful shutdown waits for the request in progress.
const started = new Promise((resolve) => {
  noticeSlow = resolve;
});
const slow = call('/slow');
await started;
await Promise.all([server.shutdown(), slow, server.finished]);
await call('/json').catch((error) => console.log(error.name));

const controller = new AbortController();
const second = Deno.serve({
  hostname: '127.0.0.1',
  port: 0,
  signal: controller.signal,
  handler: () => Promise.reject(new Error('handled')),
  onError: (error) => new Response(error.message, { status: 502 }),
});
const response = await fetch(`http://127.0.0.1:${second.addr.port}`);
console.log(response.status, await response.text());
controller.abort();
await second.finished;
console.log('finished');
