/**
 * npm packages as they are: a program that is ordinary JavaScript for Node and knows nothing of the
 * simulation. What it asks of its machine (network, time, chance, files, its own process) it gets
 * from the host; each incarnation begins with module instances of its own.
 */

import type { Host, Program } from '../host/host.ts';
import type { Addons } from './addons.ts';
import { realPath } from './loader/package-files.ts';
import { type Replacements, withReplacements } from './loader/replacements.ts';
import { entryPath } from './loader/resolve.ts';
import { loadAnalyzer } from './loader/syntax-walk.ts';
import type { CodeObservers, Crash } from './probe/probe.ts';
import { assemble } from './process/assemble.ts';
import { readEnvFiles } from './process/env-files.ts';
import { applyNodeOptions } from './process/node-options.ts';
import { versionMembers } from './process/node-version.ts';
import { receiveSignal } from './process/process-object.ts';
import { projectOf } from './process/project.ts';
import { type Output, Realm } from './process/realm.ts';
import { resolvers } from './runtimes/detect.ts';
import type { RuntimeName } from './runtimes/markers.ts';
import { adviceFor, defaultDirectory, runtimeOf } from './runtimes/runtimes.ts';
import { mapStacks } from './source/stacks.ts';

export interface NodeProgramOptions extends CodeObservers {
  /** The file to run: JavaScript or TypeScript, CommonJS or an ECMAScript module. */
  readonly entry: string | URL;
  /**
   * The working directory, whose files the program can read. Default: the directory of the nearest
   * package.json above the entry. Writes go to the simulated disk.
   */
  readonly cwd?: string | URL | undefined;
  /** The arguments in `process.argv`. */
  readonly args?: readonly string[];
  /** Variables of `process.env`. The real environment is not visible. */
  readonly env?: Readonly<Record<string, string>>;
  /** dotenv files. A later file overrides an earlier one, and `env` overrides all of them. */
  readonly envFiles?: readonly (string | URL)[] | undefined;
  /** Variables that apply unless `envFiles` or `env` sets them. */
  readonly defaultEnv?: Readonly<Record<string, string>> | undefined;
  /** Replaces packages, each with another package or with a file. */
  readonly modules?: Replacements | undefined;
  /** What `process.version` reports: `'22.12.0'`, or `'22'`. It does not change the APIs. */
  readonly nodeVersion?: string | undefined;
  /** The runtime that the program is written for. Default: detected from its files. */
  readonly runtime?: RuntimeName | undefined;
  /** Receives the process's standard output and error. */
  readonly onOutput?: (stream: Output, text: string, host: Host) => void;
  /** Extra modules by specifier. Each function is called once per process. */
  readonly provide?: Readonly<Record<string, (host: Host, realm: Realm) => unknown>>;
  /** Native addons that are supplied in JavaScript, by name. */
  readonly addons?: Addons;
}

/** A program that runs a JavaScript or TypeScript file in the simulated Node runtime. */
export function nodeProgram(options: NodeProgramOptions): Program {
  const entry = entryPath(options.entry);
  const runtime = runtimeOf(entry, options.runtime);
  const { root } = projectOf(entry, undefined);
  const project = projectOf(entry, options.cwd ?? defaultDirectory(runtime, realPath(entry), root));
  const { args = [], onOutput, onStart, nodeVersion = runtime.nodeVersion } = options;
  const { addons = {}, modules = {}, provide = {}, envFiles = [] } = options;
  const env = { ...options.defaultEnv, ...readEnvFiles(envFiles), ...options.env };
  // Rejects a malformed version or replacement before any process starts.
  versionMembers(nodeVersion);
  withReplacements(resolvers[runtime.name], modules, realPath(entry));
  // A require hook such as tsx's reads files, which would be an escape during an event.
  loadAnalyzer();
  return (host) => {
    mapStacks();
    const onCrash = (crash: Crash): void => {
      const advice = adviceFor(runtime, crash);
      if (advice !== null) realm.output('stderr', `${advice}\n`);
      options.onCrash?.(advice === null ? crash : { ...crash, message: advice });
    };
    const realm = new Realm({
      host,
      observers: { ...options, onCrash },
      onOutput: (stream, text) => onOutput?.(stream, text, host),
    });
    realm.enter(() => {
      const settings = { entry, project, args, env, provide, nodeVersion, runtime };
      const { loader, added } = assemble({ realm, addons, modules, onStart, ...settings });
      added.beforeEntry?.();
      const preloading = applyNodeOptions(env.NODE_OPTIONS ?? '', { realm, loader, ...project });
      realm.awaitsEntry = true;
      let running = preloading?.then(() => loader.runMain(entry)) ?? loader.runMain(entry);
      if (added.afterEntry !== undefined) {
        running = running.then(() => loader.importModule(entry, entry)).then(added.afterEntry);
      }
      const settled = (): void => {
        realm.awaitsEntry = false;
      };
      running.then(settled, (error: unknown) => {
        settled();
        realm.probe?.entryFailed(error);
        realm.uncaught(error, 'uncaughtException');
      });
    });
    return {
      stop: () => realm.enter(() => receiveSignal(realm, 'SIGTERM')),
      onRejection: (reason, wasThrown, promise) =>
        wasThrown ? realm.uncaught(reason, 'uncaughtException') : realm.rejected(reason, promise),
      onRejectionHandled: (promise) => realm.rejectionHandled(promise),
    };
  };
}
