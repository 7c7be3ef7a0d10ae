import type { Namespace } from '../loader/namespace.ts';
import type { ModuleContext } from '../modules/context.ts';
import type { RuntimeName } from './markers.ts';

export interface Runtime {
  readonly name: RuntimeName;
  /** The default of `nodeVersion`. */
  readonly nodeVersion?: string;
  /** Called once per process. `context` can be called once the process is assembled. */
  start(context: () => ModuleContext, entry: string): RuntimeParts;
}

export interface RuntimeParts {
  /** Each is made at its first use. */
  readonly globals: Readonly<Record<string, () => unknown>>;
  /** Built-in modules beyond Node's. */
  readonly modules?: Readonly<Record<string, () => unknown>>;
  /** Members of `import.meta` beyond Node's. */
  readonly meta?: (path: string) => object;
  beforeEntry?(): void;
  afterEntry?(exports: Namespace): void;
}
