/** The members of `Bun`. docs/reference/deno-and-bun.md is generated from these lists. */
import { addonAdvice } from '../loader/refused.ts';
import type { MemberGroups } from '../runtimes/unsupported.ts';

export const bunVersion = '1.4.5';

export const bunSupported: MemberGroups = [
  ['serve', "HTTP/1.1 with `fetch`, `routes` and `error`, also as the entry's default export."],
  ['file write stdin stdout stderr', 'The simulated disk. Standard input is empty.'],
  ['env', '`process.env`, with the `.env` files that Bun loads.'],
  ['sleep nanoseconds', 'Virtual time.'],
  ['argv main cwd version revision isMainThread enableANSIColors', 'The simulated process.'],
  ['semver', 'On the package semver.'],
  ['gc', 'Returns the heap size. A simulated process never observes a collection.'],
  ['randomUUIDv7', 'Seeded randomness and virtual time.'],
  ['gzipSync gunzipSync deflateSync inflateSync', 'On `node:zlib`.'],
  ['zstdCompress zstdCompressSync zstdDecompress zstdDecompressSync', 'On `node:zlib`.'],
  ['readableStreamToText readableStreamToJSON readableStreamToBytes', 'As in Bun.'],
  ['readableStreamToArray readableStreamToArrayBuffer', 'As in Bun.'],
  ['fetch fileURLToPath pathToFileURL inspect', '`inspect` formats as `node:util` does.'],
];

export const bunUnsupported: MemberGroups = [
  [
    '$ spawn spawnSync which',
    'a machine runs one process; start another machine for the other program',
  ],
  ['sql SQL postgres', 'use the package postgres or pg'],
  ['redis RedisClient', 'use the package ioredis or redis'],
  ['s3 S3Client', 'use an S3 client from npm'],
  ['listen connect', 'use node:net'],
  ['udpSocket', 'the simulated network carries TCP only'],
  ['dns', 'use node:dns'],
  ['sleepSync', 'await Bun.sleep'],
  ['cron', 'use setInterval'],
  [
    'CryptoHasher MD4 MD5 SHA1 SHA224 SHA256 SHA384 SHA512 SHA512_256 sha hash password CSRF randomUUIDv5',
    'use node:crypto',
  ],
  ['deepEquals deepMatch', 'use isDeepStrictEqual of node:util'],
  ['ArrayBufferSink allocUnsafe concatArrayBuffers indexOfLine', 'use node:buffer'],
  ['readableStreamToBlob readableStreamToFormData', 'wrap the stream in a Response'],
  ['resolve resolveSync', 'use import.meta.resolve'],
  ['Glob FileSystemRouter mmap embeddedFiles', 'use node:fs'],
  ['secrets', 'pass secrets in the env of the machine'],
  ['FFI', addonAdvice],
  [
    'Archive Cookie CookieMap Image JSONC JSON5 JSONL TOML XML YAML markdown color escapeHTML stringWidth stripANSI sliceAnsi wrapAnsi',
    'use a package from npm',
  ],
  [
    'build plugin Transpiler ModuleGraph registerMacro jest',
    'builds and tests run outside of the simulation',
  ],
  [
    'FetchSession Terminal WebView generateHeapSnapshot shrink unsafe peek openInEditor',
    'leave the call out in a trial',
  ],
];
