import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';

const server = Bun.serve({
  port: 0,
  hostname: '127.0.0.1',
  routes: {
    '/echo': async (request) => new Response(request.headers.toJSON().a + (await request.text())),
    '/moved': () => Response.redirect('/echo'),
    '/missing': () => new Response(Bun.file('missing.txt')),
  },
  error: ({ code }) => new Response(code, { status: 404 }),
});
async function show(path: string, options = {}) {
  const response = await fetch(new URL(path, server.url), options);
  console.log(response.status, response.headers.get('location'), await response.text(), path);
}
await show('/echo', { method: 'POST', headers: { a: 'a ' }, body: new Response('stream').body });
await show('/moved', { redirect: 'manual' });
await show('/missing');
await server.stop(true);

const folder = mkdtempSync(`${tmpdir()}/ordeal-`);
for (const data of [['a', Buffer.from('b')], new Response('cd').body, undefined]) {
  try {
    await Bun.write(`${folder}/a`, data);
    console.log(await Bun.file(`${folder}/a`).text());
  } catch (error) {
    console.log(error.name);
  }
}
rmSync(folder, { recursive: true });

// Elysia calls these when it starts.
console.log(Bun.semver.satisfies(Bun.version, '>=1.2.14'), Bun.semver.order('1.2.0', '1.10.0'));
console.log(typeof Bun.gc(false));
