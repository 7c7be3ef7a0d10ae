/** The global `Bun` and the module `bun`, built on the simulated Node modules. */
import { basename, dirname, fileURLToPath, pathToFileURL } from '../../base/paths.ts';
import type { ModuleContext } from '../modules/context.ts';
import { defineLazily } from '../process/globals.ts';
import { fetchGlobals } from '../runtimes/fetch-classes.ts';
import type { Runtime } from '../runtimes/runtime.ts';
import { refusedMembers } from '../runtimes/unsupported.ts';
import { loadEnvFiles } from './env-files.ts';
import { BunFile } from './file.ts';
import { bunUnsupported, bunVersion } from './members.ts';
import { type ServeOptions, serve } from './serve.ts';

export const bun: Runtime = {
  name: 'bun',
  nodeVersion: '26.3.0',
  start: (context, entry) => ({
    globals: {
      Bun: () => makeBun(context(), entry),
      ...fetchGlobals(context),
      self: () => context().globals.globalThis,
      navigator: () => ({ userAgent: `Bun/${bunVersion}`, hardwareConcurrency: 1 }),
    },
    modules: { bun: () => context().globals.Bun },
    meta: (path) => ({
      path,
      dir: dirname(path),
      file: basename(path),
      env: context().process.env,
      require: context().loader.createRequire(path),
    }),
    beforeEntry() {
      const { process } = context();
      Object.assign((process as unknown as NodeJS.Process).versions, { bun: bunVersion });
      Object.assign(process, { isBun: true });
      loadEnvFiles(context());
    },
    afterEntry(exports) {
      const app = exports.default as (ServeOptions & { stop?: unknown }) | null | undefined;
      const serves = typeof app?.fetch === 'function' || app?.routes !== undefined;
      // A server that is running already has `stop`.
      if (app && serves && typeof app.stop !== 'function') serve(context(), app);
    },
  }),
};

function makeBun(context: ModuleContext, entry: string): object {
  const { module, globals, host } = context;
  const process = context.process as unknown as NodeJS.Process;
  const file = (path: string | number | URL, options?: { type?: string }): BunFile =>
    new BunFile(context, path, options?.type);
  const semver = (name: string) =>
    context.own(`semver/functions/${name}.js`) as (a: string, b: string) => unknown;
  const members = {
    ...refusedMembers('Bun', bunUnsupported),
    ...compression(context),
    ...streamReaders(),
    serve: (options: ServeOptions) => serve(context, options),
    file,
    write: async (target: BunFile | string, ...values: Parameters<BunFile['write']>) =>
      (target instanceof BunFile ? target : file(target)).write(...values),
    sleep(time: number | Date) {
      if (typeof time !== 'number' && !(time instanceof Date)) {
        throw new TypeError('sleep expects a number (milliseconds)');
      }
      const delayMs = typeof time === 'number' ? time : time.getTime() - host.clock.wallMs();
      return new Promise<void>((wake) => (globals.setTimeout as typeof setTimeout)(wake, delayMs));
    },
    semver: {
      satisfies: (version: string, range: string) => semver('satisfies')(version, range),
      order: (a: string, b: string) => semver('compare')(a, b),
    },
    gc: () => process.memoryUsage().heapUsed,
    nanoseconds: () => Math.round(process.uptime() * 1e9),
    randomUUIDv7: uuidV7(context),
    ...{ env: process.env, argv: process.argv, main: entry, cwd: process.cwd() },
    ...{ version: bunVersion, revision: '0'.repeat(40), isMainThread: true },
    ...{ enableANSIColors: false, fileURLToPath, pathToFileURL, fetch: globals.fetch },
  };
  defineLazily(members, 'inspect', () => (module('util') as { inspect: unknown }).inspect);
  for (const [descriptor, name] of ['stdin', 'stdout', 'stderr'].entries()) {
    defineLazily(members, name, () => file(descriptor));
  }
  return members;
}

function compression({ module }: ModuleContext): object {
  type Call = (data: unknown, options?: { level?: number }) => Buffer;
  const call = (name: string): Call => (module('zlib') as Record<string, Call>)[name]!;
  const plain =
    (name: string): unknown =>
    (...values: Parameters<Call>) =>
      new Uint8Array(call(name)(...values));
  const zstdCompressSync: Call = (data, { level = 3 } = {}) =>
    call('zstdCompressSync')(data, { params: { 100: level } } as object);
  const zstdDecompressSync: Call = (data) => call('zstdDecompressSync')(data);
  return {
    ...{ gzipSync: plain('gzipSync'), gunzipSync: plain('gunzipSync') },
    ...{ deflateSync: plain('deflateRawSync'), inflateSync: plain('inflateRawSync') },
    ...{ zstdCompressSync, zstdDecompressSync },
    zstdCompress: async (...values: Parameters<Call>) => zstdCompressSync(...values),
    zstdDecompress: async (data: unknown) => zstdDecompressSync(data),
  };
}

function streamReaders(): object {
  type Stream = AsyncIterable<Uint8Array>;
  const array = async (stream: Stream): Promise<Uint8Array[]> => {
    const parts = [];
    for await (const part of stream) parts.push(part);
    return parts;
  };
  const bytes = async (stream: Stream) =>
    new Uint8Array(Buffer.concat((await array(stream)).map((part) => Buffer.from(part))));
  const text = async (stream: Stream) => new TextDecoder().decode(await bytes(stream));
  return {
    readableStreamToArray: array,
    readableStreamToBytes: bytes,
    readableStreamToText: text,
    readableStreamToJSON: async (stream: Stream): Promise<unknown> =>
      JSON.parse(await text(stream)),
    readableStreamToArrayBuffer: async (stream: Stream) => (await bytes(stream)).buffer,
  };
}

/** RFC 9562. A counter keeps the ids of one millisecond in order. */
function uuidV7({ chance, host }: ModuleContext) {
  let last = 0n;
  return (encoding: BufferEncoding | 'buffer' = 'hex', timeMs?: number | Date): Buffer | string => {
    const now = BigInt(Math.floor(Number(timeMs ?? host.clock.wallMs()))) << 12n;
    last = now > last || timeMs !== undefined ? now : last + 1n;
    const hex = last.toString(16).padStart(15, '0');
    const id = `${hex.slice(0, 8)}-${hex.slice(8, 12)}-7${hex.slice(12)}${chance.uuid().slice(18)}`;
    if (encoding === 'hex') return id;
    const bytes = Buffer.from(id.replaceAll('-', ''), 'hex');
    return encoding === 'buffer' ? bytes : bytes.toString(encoding);
  };
}
