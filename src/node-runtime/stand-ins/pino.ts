/** pino runs a transport in a worker thread. Here the same transport runs in the process. */
import type { EventEmitter } from 'node:events';
import type { Writable } from 'node:stream';
import type { ModuleContext } from '../modules/context.ts';
import { callerFrames } from '../source/stacks.ts';

type Destination = Writable & { flushSync?(): void };
type Events = typeof EventEmitter;

interface StreamOptions {
  readonly filename: string;
  readonly workerData?: unknown;
}

/** What pino's files get in place of a specifier. Undefined for any other import. */
export function pinoModules(
  context: () => ModuleContext,
  entry: string,
): (specifier: string, from: string) => unknown {
  /** The first logger's levels and keys, which some transports wait for. */
  const { promise: config, resolve: onConfig } = Promise.withResolvers<unknown>();
  return (specifier, from) => {
    if (from.includes('/node_modules/pino-abstract-transport/')) {
      if (!specifier.endsWith('worker_threads')) return undefined;
      const on = (_: string, listener: () => void): void => void config.then(listener);
      return {
        parentPort: { on, off() {} },
        workerData: { workerData: { pinoWillSendConfig: true } },
      };
    }
    if (!from.includes('/node_modules/pino/')) return undefined;
    if (specifier === 'thread-stream') return streamClass(context(), from, onConfig);
    // pino resolves a target from its callers' files, which engines do not name in evaluated code.
    if (specifier.endsWith('/caller')) return () => [...callerFiles(), entry, from];
    if (specifier !== 'real-require') return undefined;
    const { loader } = context();
    const realImport = (target: string): Promise<unknown> => loader.importModule(target, from);
    return { realImport, realRequire: loader.createRequire(from) };
  };
}

const callerFiles = (): string[] =>
  callerFrames().flatMap(({ file }) => (file.includes('/node_modules/pino/') ? [] : [file]));

function streamClass(
  context: ModuleContext,
  from: string,
  onConfig: (message: unknown) => void,
): unknown {
  const { realm, loader, module, process } = context;
  return class ThreadStream extends (module('events') as Events) {
    ready = false;
    closed = false;
    writable = true;
    #destination: Destination | null = null;
    /** Lines that were logged while the transport was starting. */
    readonly #early: string[] = [];

    constructor(options: StreamOptions) {
      super();
      realm.standIn('pino transport', 'The transport ran in the process, not in a worker thread.');
      this.on('message', onConfig);
      // No thread outlives the process, and these lines often say why it could not start.
      process.on('exit', () => {
        for (const line of this.#early.splice(0)) realm.output('stdout', line);
      });
      this.#start(options).catch((error) => realm.nextTick(() => this.emit('error', error)));
    }

    async #start({ filename, workerData }: StreamOptions): Promise<void> {
      let build: unknown = await loader.importModule(filename, from);
      for (let depth = 0; depth < 2 && typeof build === 'object'; depth++)
        build = Object(build).default;
      const destination = await (build as (options: unknown) => Promise<Destination>)(workerData);
      destination.on('error', (error) => this.emit('error', error));
      destination.on('close', () => {
        this.closed = true;
        this.writable = false;
        this.emit('finish');
        this.emit('close');
      });
      // A stream starts to flow in a later tick.
      await realm.passed();
      this.#destination = destination;
      for (const line of this.#early.splice(0)) destination.write(line);
      if (!this.writable) destination.end();
      this.ready = true;
      this.emit('ready');
    }

    write(line: string): boolean {
      if (!this.writable) return false;
      if (this.#destination === null) this.#early.push(line);
      else this.#destination.write(line);
      return true;
    }

    flush(callback: () => void = () => {}): void {
      this.flushSync();
      if (this.ready) realm.later(callback);
      else this.once('ready', () => this.flush(callback));
    }

    flushSync(): void {
      if (this.writable) this.#destination?.flushSync?.();
    }

    end(): void {
      if (this.writable) this.#destination?.end();
      this.writable = false;
    }

    ref(): void {}

    unref(): void {}
  };
}
