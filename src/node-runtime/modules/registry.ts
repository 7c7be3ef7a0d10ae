/** What each built-in module provides. `withRefusals` adds the rest of its exports. */

import { makeAssert } from './assert.ts';
import { makeAsyncHooks } from './async-hooks.ts';
import type { MakeModule } from './context.ts';
import { makeCrypto } from './crypto/crypto.ts';
import { makeDiagnosticsChannel } from './diagnostics-channel.ts';
import { makeDns, makeDnsPromises } from './dns.ts';
import { makeEvents } from './events.ts';
import { makeFs, makeFsPromises } from './fs/fs.ts';
import { makeHttp, makeHttps } from './http/http.ts';
import { internalModules } from './internals.ts';
import { makeOs, makeTty } from './machine.ts';
import { makeNet } from './net/net.ts';
import { makeConsole, makeModule, makeProcess } from './own-state.ts';
import { makeBuffer, makeConstants, makePath, makeUrl, makeV8, pass } from './passed.ts';
import { makePerformanceHooks } from './performance/performance.ts';
import { makeReadline } from './readline.ts';
import * as refused from './refused-modules.ts';
import { makeStream, makeStreamConsumers } from './stream.ts';
import { makeTimers, makeTimersPromises } from './timers.ts';
import { makeTls } from './tls.ts';
import { makeUtil } from './util.ts';
import { makeWebStreams } from './web/streams.ts';
import { makeZlib } from './zlib/zlib.ts';

export const runtimeModules: Readonly<Record<string, MakeModule>> = {
  ...internalModules,
  assert: makeAssert,
  'assert/strict': ({ module }) => (module('assert') as { strict: unknown }).strict,
  async_hooks: makeAsyncHooks,
  buffer: makeBuffer,
  child_process: refused.withoutMembers,
  cluster: refused.makeCluster,
  console: makeConsole,
  constants: makeConstants,
  crypto: makeCrypto,
  dgram: refused.withoutMembers,
  diagnostics_channel: makeDiagnosticsChannel,
  dns: makeDns,
  'dns/promises': makeDnsPromises,
  domain: refused.makeDomain,
  events: makeEvents,
  ffi: refused.makeFfi,
  fs: makeFs,
  'fs/promises': makeFsPromises,
  http: makeHttp,
  http2: refused.makeHttp2,
  https: makeHttps,
  inspector: refused.makeInspector,
  'inspector/promises': refused.makeInspector,
  module: makeModule,
  net: makeNet,
  os: makeOs,
  path: makePath,
  'path/posix': makePath,
  'path/win32': pass('path/win32'),
  perf_hooks: makePerformanceHooks,
  process: makeProcess,
  punycode: pass('punycode'),
  querystring: pass('querystring'),
  readline: makeReadline,
  'readline/promises': refused.withoutMembers,
  repl: refused.makeRepl,
  sea: refused.makeSea,
  sqlite: refused.withConstants('sqlite'),
  stream: makeStream,
  'stream/consumers': makeStreamConsumers,
  'stream/promises': ({ module }) => (module('stream') as { promises: unknown }).promises,
  'stream/web': makeWebStreams,
  string_decoder: pass('string_decoder'),
  sys: makeUtil,
  test: refused.makeTest,
  'test/reporters': refused.withoutMembers,
  timers: makeTimers,
  'timers/promises': makeTimersPromises,
  tls: makeTls,
  trace_events: refused.withoutMembers,
  tty: makeTty,
  url: makeUrl,
  util: makeUtil,
  'util/types': pass('util/types'),
  v8: makeV8,
  vm: refused.withConstants('vm'),
  wasi: refused.withoutMembers,
  worker_threads: refused.makeWorkerThreads,
  zlib: makeZlib,
};
