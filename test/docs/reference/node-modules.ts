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
  ['`node:http`, `node:https`, `fetch`', 'HTTP/1.1.'],
  [
    '`node:fs`, `node:fs/promises`',
    'The simulated disk; unsynced data can be lost. No `fsyncSync`, timestamps, owners or modes.',
  ],
  ['`node:process`, `node:os`, `node:tty`', 'One CPU and no terminal.'],
  ['`node:console`', 'Output goes to the trace.'],
  [
    '`node:stream`, `node:stream/promises`, `node:stream/consumers`, `node:events`',
    '`readable-stream` and `events`.',
  ],
  ['`node:zlib`', 'gzip, deflate and zstd. Brotli needs the package `brotli-wasm`.'],
  [
    '`node:async_hooks`, `node:diagnostics_channel`',
    '`AsyncLocalStorage`, and channels within the process.',
  ],
  [
    '`node:perf_hooks`, `node:module`, `node:v8`',
    '`performance`, `monitorEventLoopDelay`, require hooks and `serialize`.',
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

const differences = [
  '`console.log` does not call `process.stdout.write`.',
  '`createHook` and `PerformanceObserver` never call back, and `NODE_OPTIONS` is ignored.',
  '`Event.timeStamp` reads the real clock. A service that uses it may not replay.',
  'A top-level `await` that never settles exits with 0, not 13.',
  'A reused HTTP keep-alive socket keeps the async context of its first request.',
  'A `TZ` that is not an IANA zone, such as `JST-9`, means UTC.',
  'A promise that calls itself without end hangs the trial.',
  'Brotli and zstd ignore parameters other than the quality or level.',
  "A machine's `nodeVersion` changes only the version that the process reports.",
];

export const nodeModulesPage = (): string => `# Simulated modules

${generatedNote}

The modules and globals of [the simulated Node runtime](../node-runtime.md).

| module or global | behaviour |
|---|---|
${modules.map((row) => `| ${row.join(' | ')} |`).join('\n')}

## Known differences from Node

${differences.map((line) => `- ${line}`).join('\n')}
`;
