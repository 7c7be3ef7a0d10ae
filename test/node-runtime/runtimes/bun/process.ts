import { env, sleep } from 'bun';

const { isMain } = await import('./lib');

const names = ['PLAIN', 'QUOTED', 'SINGLE', 'EXPANDED', 'LAYERED', 'MODE', 'GIVEN'];
console.log(JSON.stringify(names.map((name) => Bun.env[name])));
console.log(
  env === Bun.env,
  import.meta.env.MODE,
  process.env.MODE,
  typeof Deno,
  typeof process.versions.bun,
);
console.log(import.meta.main, isMain, import.meta.file, import.meta.path === Bun.main);
const start = Bun.nanoseconds();
await sleep(20);
await Bun.sleep(new Date(Date.now() + 10));
console.log(Bun.nanoseconds() - start > 25e6);
const ids = Array.from({ length: 50 }, () => Bun.randomUUIDv7());
console.log(
  ids.join() === ids.toSorted().join(),
  /^.{8}-.{4}-7.{3}-[89ab].{3}-.{12}$/.test(ids[0]),
);
const text = (bytes: Uint8Array) => new TextDecoder().decode(bytes);
console.log(text(Bun.gunzipSync(Bun.gzipSync('gzip'))), Bun.deflateSync('a').join());
console.log(text(await Bun.zstdDecompress(Bun.zstdCompressSync('zstd'))));
console.log(await Bun.readableStreamToJSON(new Response('7').body));
await Bun.write(Bun.stdout, 'written\n');
