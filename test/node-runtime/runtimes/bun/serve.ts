let noticeSlow = () => {};
const server = Bun.serve({
  hostname: '127.0.0.1',
  port: 0,
  routes: {
    '/orders/*': () => new Response('wildcard'),
    '/orders/:id': {
      GET: (request) => Response.json(request.params),
      PUT: async (request) => new Response(await request.text(), { status: 201 }),
    },
    '/orders/latest': new Response('static', { headers: { 'x-kind': 'static' } }),
    '/file': () => new Response(Bun.file('bunfig.toml', { type: 'text/x-toml' })),
    '/throw': () => Promise.reject(new Error('planted')),
    '/slow': async () => {
      noticeSlow();
      await Bun.sleep(30);
      return new Response('slow');
    },
  },
  fetch: (request, own) =>
    new Response(`fallback ${own.requestIP(request).address}`, { status: 404 }),
  error: (error) => new Response(error.message, { status: 502 }),
});
async function call(path: string, init?: RequestInit) {
  const response = await fetch(new URL(path, server.url), init);
  const shown = ['content-type', 'content-length', 'x-kind'].map((name) =>
    response.headers.get(name),
  );
  console.log(path, response.status, JSON.stringify([await response.text(), ...shown]));
}
for (const path of [
  '/orders/a%20b',
  '/orders/latest',
  '/orders/latest',
  '/orders/1/2',
  '/orders/',
  '/orders',
  '/file',
  '/throw',
]) {
  await call(path);
}
await call('/orders/1', { method: 'PUT', body: 'sent' });
await call('/orders/1', { method: 'DELETE' });
try {
  Bun.serve({ hostname: '127.0.0.1', port: server.port, fetch: () => new Response() });
} catch (error) {
  console.log(error.code);
}

// A graceful stop waits for the request in progress.
const started = new Promise((resolve) => {
  noticeSlow = resolve;
});
const slow = call('/slow');
await started;
console.log(server.pendingRequests);
await Promise.all([server.stop(), slow]);

const plain = Bun.serve({
  hostname: '127.0.0.1',
  port: 0,
  development: false,
  routes: {
    '/': () => {
      throw new Error('planted');
    },
  },
});
for (const path of ['/', '/other']) {
  const response = await fetch(new URL(path, plain.url));
  console.log(response.status, await response.text());
}
await plain.stop(true);
