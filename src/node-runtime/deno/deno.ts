/** The global `Deno`, built on the simulated Node modules. */
import { pathToFileURL } from '../../base/paths.ts';
import type { ModuleContext } from '../modules/context.ts';
import { defineLazily } from '../process/globals.ts';
import { fetchGlobals } from '../runtimes/fetch-classes.ts';
import { defineHandlers, globalEvents } from '../runtimes/global-events.ts';
import type { Runtime } from '../runtimes/runtime.ts';
import { refusedMembers, refusing } from '../runtimes/unsupported.ts';
import { DenoErrors } from './errors.ts';
import { fileFunctions } from './files.ts';
import { FsFile } from './fs-file.ts';
import { denoUnsupported, denoVersion } from './members.ts';
import { connect, type Endpoint, listen } from './net.ts';
import { serve } from './serve.ts';

export const deno: Runtime = {
  name: 'deno',
  nodeVersion: '26.3.0',
  start(context, entry) {
    const errors = new DenoErrors();
    const target = () => context().globals.globalThis as EventTarget;
    let hasServed = false;
    const startServer = (...values: unknown[]): object => {
      hasServed = true;
      return serve(context(), errors, values);
    };
    return {
      globals: {
        Deno: () => Object.assign(makeDeno(context(), errors, entry), { serve: startServer }),
        ...fetchGlobals(context),
        self: target,
        navigator: () => ({ userAgent: `Deno/${denoVersion}`, hardwareConcurrency: 1 }),
        ...globalEvents(context),
      },
      beforeEntry() {
        Object.assign(processOf(context()).versions, { deno: denoVersion });
        defineHandlers(target());
      },
      afterEntry(exports) {
        target().dispatchEvent(new Event('load'));
        // What `deno serve` does.
        const app = exports.default as { fetch?: (...values: unknown[]) => unknown } | undefined;
        if (!hasServed && typeof app?.fetch === 'function') startServer(app.fetch.bind(app));
      },
    };
  },
};

const processOf = ({ process }: ModuleContext) => process as unknown as NodeJS.Process;

function makeDeno(context: ModuleContext, errors: DenoErrors, entry: string): object {
  const process = processOf(context);
  const os = context.module('os') as typeof import('node:os');
  const connecting = (options: Endpoint) => connect(context, errors, options);
  const listening = (options: Endpoint) => listen(context, errors, options);
  const members = {
    ...refusedMembers('Deno', denoUnsupported),
    ...fileFunctions(context, errors),
    ...processMembers(context),
    ...{ connect: connecting, connectTls: connecting, listen: listening, listenTls: listening },
    startTls: async (conn: unknown) => conn,
    FsFile,
    SeekMode: { 0: 'Start', 1: 'Current', 2: 'End', Start: 0, Current: 1, End: 2 },
    errors: errors.classes,
    mainModule: pathToFileURL(entry).href,
    version: { deno: denoVersion, v8: '15.0.245.2', typescript: '6.0.3' },
    build: { target: 'x86_64-unknown-linux-gnu', arch: 'x86_64', os: 'linux', vendor: 'unknown' },
    noColor: Boolean(process.env.NO_COLOR),
    ...{ hostname: os.hostname, osRelease: os.release, osUptime: os.uptime, loadavg: os.loadavg },
    inspect: (value: unknown, options?: object) =>
      (context.module('util') as typeof import('node:util')).inspect(value, {
        depth: 4,
        ...options,
      }),
    permissions: permissions(),
    get exitCode() {
      return process.exitCode ?? 0;
    },
    set exitCode(code) {
      process.exitCode = code;
    },
  };
  for (const [descriptor, name] of ['stdin', 'stdout', 'stderr'].entries()) {
    defineLazily(members, name, () => new FsFile(context, errors, descriptor));
  }
  return members;
}

function processMembers(context: ModuleContext): object {
  const process = processOf(context);
  const { env } = process;
  type Timer = NodeJS.Timeout | number;
  const timerOf = (timer: Timer) =>
    typeof timer === 'number' ? context.timers.withId(timer) : timer;
  return {
    env: {
      get: (name: string) => (Object.hasOwn(env, name) ? env[name] : undefined),
      has: (name: string) => Object.hasOwn(env, name),
      set: (name: string, value: string) => void Object.assign(env, { [name]: value }),
      delete: (name: string) => void delete env[name],
      toObject: () => ({ ...env }),
    },
    args: process.argv.slice(2),
    ...{ pid: process.pid, ppid: process.ppid, uid: process.getuid, gid: process.getgid },
    ...{ cwd: process.cwd, chdir: process.chdir, umask: process.umask },
    ...{ memoryUsage: process.memoryUsage, cpuUsage: process.cpuUsage },
    execPath: () => '/usr/bin/deno',
    exit: (code?: number) => process.exit(code),
    kill: (pid: number, signal?: string) => void process.kill(pid, signal),
    addSignalListener(signal: string, listener: () => void) {
      if (!/^SIG(?!KILL$|STOP$)[A-Z\d]+$/.test(signal)) {
        throw new TypeError(`Binding to signal '${signal}' is not allowed`);
      }
      process.off(signal, listener).on(signal, listener);
    },
    removeSignalListener: (signal: string, listener: () => void) =>
      void process.off(signal, listener),
    refTimer: (timer: Timer) => void timerOf(timer)?.ref(),
    unrefTimer: (timer: Timer) => void timerOf(timer)?.unref(),
  };
}

function permissions(): object {
  const granted = () => ({ state: 'granted', partial: false, onchange: null });
  const later = async () => granted();
  const revoke = refusing('Deno.permissions.revoke', 'every permission stays granted');
  return {
    ...{ query: later, request: later, revoke },
    ...{ querySync: granted, requestSync: granted, revokeSync: revoke },
  };
}
