/**
 * Prisma 5.11 to 6 queries through a native engine. Its package also ships that engine as
 * WebAssembly, which leaves the connections to a driver adapter. Here a generated client gets both.
 */
import { dirname, join } from '../../../base/paths.ts';
import { isFile } from '../../loader/package-files.ts';
import { RefusedError } from '../../loader/refused.ts';
import { packageAround } from '../../loader/resolve.ts';
import type { ModuleContext } from '../../modules/context.ts';
import { isOlder } from '../versions.ts';
import { driverAdapter } from './adapter.ts';
import {
  compileEngine,
  type Engine,
  enforceMaxWait,
  separateRequests,
  withUnrefTimers,
} from './engine.ts';
import { Pool } from './pool.ts';

/** What `prisma generate` writes into a client. */
interface Config {
  readonly clientVersion: string;
  readonly activeProvider: string;
  readonly generator?: { readonly previewFeatures: readonly string[] };
  readonly inlineDatasources: Record<string, { url: { fromEnvVar?: string; value?: string } }>;
}

interface Options {
  readonly adapter?: object | null;
  readonly datasourceUrl?: string;
  readonly datasources?: Record<string, { url?: string }>;
}

interface Client {
  readonly _engine: Engine;
  $connect(): Promise<void>;
  $disconnect(): Promise<void>;
}

type ClientClass = new (options?: Options) => Client;

interface Library {
  getPrismaClient(config: object): ClientClass;
  PrismaClientKnownRequestError: new (message: string, details: object) => Error;
  PrismaClientInitializationError: new (message: string, version: string, code?: string) => Error;
}

/** A client with its own `output` folder has a copy of the runtime. */
const runtimeSpecifier = /^(@prisma\/client|\.)\/runtime\/(library|binary)(\.m?js)?$/;
const packagedRuntime = '@prisma/client/runtime/library.js';
const otherwise = 'or run the service as a real process';

/** What files get in place of Prisma's runtime. Undefined for any other import. */
export function prismaModules(
  context: () => ModuleContext,
): (specifier: string, from: string) => unknown {
  const runtimes = new Set<string>();
  return (specifier, from) => {
    // On Linux, Prisma runs shell commands to choose a build of the native engine.
    if (runtimes.has(from) && /^(node:)?os$/.test(specifier))
      return { ...(context().module('os') as object), platform: () => 'darwin' };
    const [, home, engine] = runtimeSpecifier.exec(specifier) ?? [];
    if (home === undefined || (home === '.' && !isFile(join(dirname(from), 'schema.prisma'))))
      return undefined;
    const require = context().loader.createRequire(from);
    const isCopy = home === '.' && engine === 'library';
    const path = require.resolve(isCopy ? specifier : packagedRuntime);
    runtimes.add(path);
    const library = require(path) as Library;
    const getPrismaClient = (config: Config) => clientClass(context(), library, config, from);
    return { ...library, getPrismaClient };
  };
}

function clientClass(
  context: ModuleContext,
  library: Library,
  config: Config,
  from: string,
): ClientClass {
  const { clientVersion, generator } = config;
  const require = context.loader.createRequire(from);
  const engine = (): string =>
    join(dirname(require.resolve(packagedRuntime)), 'query_engine_bg.postgresql');
  const Base = library.getPrismaClient({
    ...config,
    copyEngine: true,
    generator: {
      ...generator,
      config: { engineType: 'library' },
      previewFeatures: [...(generator?.previewFeatures ?? []), 'driverAdapters'],
    },
    engineWasm: {
      getRuntime: () => withUnrefTimers(require(`${engine()}.js`) as Record<string, unknown>),
      getQueryEngineWasmModule: async () => compileEngine(engine()),
    },
  });
  const failure = (code: string, message: string, isStarting: boolean): Error =>
    isStarting
      ? new library.PrismaClientInitializationError(message, clientVersion, code)
      : new library.PrismaClientKnownRequestError(message, { code, clientVersion });
  // Not a private field: `$extends` calls methods on objects that only inherit from the client.
  const pool = Symbol('pool');
  return class PrismaClient extends Base {
    declare [pool]?: Pool;

    constructor(options: Options = {}) {
      checkSupported(config, engine);
      const { datasourceUrl, datasources, ...others } = options;
      const own = options.adapter
        ? undefined
        : new Pool(context, () => urlOf(config, options, context.process.env), failure);
      super(own ? { ...others, adapter: driverAdapter(own, clientVersion) } : options);
      Object.defineProperty(this, pool, { value: own, configurable: true });
      separateRequests(this._engine, context);
      if (own) enforceMaxWait(this._engine, own);
      context.realm.standIn(
        'Prisma',
        `The WebAssembly query engine of Prisma ${clientVersion}${own ? ' and pg' : ''} ran in place of its native engine.`,
      );
    }

    override async $connect(): Promise<void> {
      await super.$connect();
      await this[pool]?.start();
    }

    override async $disconnect(): Promise<void> {
      await super.$disconnect();
      this[pool]?.close();
    }
  };
}

function checkSupported({ clientVersion, activeProvider }: Config, engine: () => string): void {
  const refuse = (what: string, advice: string): never => {
    throw new RefusedError(`the native query engine of Prisma ${what}`, advice);
  };
  if (isOlder(clientVersion, 5, 11))
    refuse(clientVersion, `install @prisma/client 5.11 or later, ${otherwise}`);
  if (activeProvider !== 'postgresql')
    refuse(`for the provider "${activeProvider}"`, `use the provider "postgresql", ${otherwise}`);
  const installed = packageAround(engine())?.version;
  if (installed !== clientVersion)
    refuse(clientVersion, `@prisma/client is ${installed}, so run \`npx prisma generate\` again`);
}

/** Throws an Error if the schema's variable is not set. */
function urlOf(config: Config, options: Options, env: Record<string, string | undefined>): string {
  const { fromEnvVar = '', value } = Object.values(config.inlineDatasources)[0]!.url;
  const given = options.datasourceUrl ?? Object.values(options.datasources ?? {})[0]?.url;
  const url = given ?? value ?? env[fromEnvVar];
  if (url === undefined) throw new Error(`Environment variable not found: ${fromEnvVar}.`);
  if (/^prisma[+:]/.test(url))
    throw new RefusedError('Prisma Accelerate', 'give the service a postgresql:// URL');
  return url;
}
