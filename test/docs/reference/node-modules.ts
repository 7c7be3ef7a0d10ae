import { generatedNote } from './markdown.ts';

/** test/node-runtime/docs.test.ts checks that these rows name every module of the registry. */
const modules = [
  [
    '`Date`, `performance`, `process.hrtime`',
    "The machine's clocks, with offset and drift. The time zone is `TZ`, or UTC.",
  ],
  ['timers, `node:timers`, `node:timers/promises`', 'Virtual time. The minimum delay is 1 ms.'],
  [
    '`Math.random`, `crypto`, `node:crypto`',
    'Seeded randomness. Hashes, ciphers and signatures work; `subtle` has only `digest`.',
  ],
  [
    '`node:net`, `node:tls`',
    'TCP on the simulated network. TLS is a plain connection that reports itself secure.',
  ],
  [
    '`node:dns`, `node:dns/promises`',
    "Every name resolves into 10.0.0.0/8. A machine's name is its host name.",
  ],
  [
    '`node:http`, `node:https`, `fetch`',
    "HTTP/1.0 and 1.1, with Node 20's timeouts, keep-alive and agents.",
  ],
  [
    '`node:fs`, `node:fs/promises`',
    'The simulated disk; unsynced data can be lost. `fsyncSync`, `flush` and `O_SYNC` make data durable. Links, watching, `cp` and `statfs` are rejected.',
  ],
  [
    '`node:process`, `node:os`, `node:tty`',
    'One CPU and no terminal. `--require` and `--import` in `NODE_OPTIONS` work.',
  ],
  ['`node:console`', 'Output goes to the trace.'],
  [
    '`node:stream`, `node:stream/promises`, `node:stream/consumers`, `node:events`',
    '`readable-stream` and `events`.',
  ],
  ['`node:zlib`', 'gzip, deflate, zstd and Brotli.'],
  [
    '`node:async_hooks`, `node:diagnostics_channel`',
    '`AsyncLocalStorage`, and channels within the process.',
  ],
  [
    '`node:perf_hooks`, `node:module`, `node:v8`',
    '`performance`, `PerformanceObserver`, `monitorEventLoopDelay`, require hooks and `serialize`.',
  ],
  ['`a.localeCompare(b)`', 'One order on every runtime. Supports `numeric` and `sensitivity`.'],
  [
    '`WeakRef`, `FinalizationRegistry`, `WebAssembly`',
    'Nothing is ever collected. Compilation is immediate.',
  ],
  [
    '`node:assert`, `node:assert/strict`, `node:buffer`, `node:constants`, `node:path`, `node:path/posix`, `node:path/win32`, `node:punycode`, `node:querystring`, `node:stream/web`, `node:string_decoder`, `node:sys`, `node:url`, `node:util`, `node:util/types`',
    "The runtime's own.",
  ],
];

const ignored = [
  '`async_hooks.createHook`. Use `AsyncLocalStorage`.',
  '`PerformanceObserver` for entries other than marks, measures and timed functions. `gc` has no entries and no warning.',
  'Other options in `NODE_OPTIONS`. Memory limits and diagnostic flags get no warning.',
  'A `TZ` that is neither an IANA zone nor a whole-hour offset such as `JST-9`. Local time is then UTC.',
];

const differences = [
  'An endless chain of promises (`function f() { Promise.resolve().then(f); }`) hangs the trial. An endless `while` loop in the service, or endless `nextTick` or `queueMicrotask` recursion, fails `never-spins`.',
  'Brotli and zstd use only the quality or level. Other parameters do not change the output, which is still valid.',
  "File modes and owners are stored but not enforced. A power loss does not roll them or the file times back. Reading does not update `atime`, and the project's files date from 1970.",
  '`fsyncSync` makes data durable at the start of the time for which it blocks.',
  '`socket.destroy(error)` resets the connection, except on a socket of `node:http`. Node closes it normally.',
  'Sockets ignore `setNoDelay`, `setKeepAlive`, `localAddress` and `localPort`. HTTP ignores `uniqueHeaders`.',
  'An unknown host gives `ECONNREFUSED`, not `ENOTFOUND`.',
  '`console.table` prints like `console.log`. Many functions check their arguments less strictly than Node.',
  "A machine's `nodeVersion` changes only the version that the process reports.",
];

export const nodeModulesPage = (): string => `# Simulated modules

${generatedNote}

The modules and globals of [the simulated Node runtime](../node-runtime.md).

| module or global | behaviour |
|---|---|
${modules.map((row) => `| ${row.join(' | ')} |`).join('\n')}

## Features without effect

A process that uses one of these continues, and prints one \`[ORDEAL_IGNORED]\` line that names it to standard error.

${ignored.map((line) => `- ${line}`).join('\n')}

## Known differences from Node

${differences.map((line) => `- ${line}`).join('\n')}
`;
