/** What a dependency tells `init`, so that `init` names none of them. */

import type { Host } from '../host/host.ts';
import type { DependencyMachine } from './context/dependency.ts';
import type { NodeBuffer } from './observed/protocol.ts';

/** How a kind of server is recognised. */
export interface Signs {
  readonly kind: string;
  /** The name of its machine if the project has none for it. */
  readonly machine: string;
  /** Its usual port. */
  readonly port: number;
  /** Matches the name of an image, without its tag. */
  readonly images: RegExp;
  readonly packages: readonly string[];
  /** Matches the Java, Python or Go sources and manifests that use a client of it. */
  readonly clients?: RegExp;
  /** Packages with several back ends. They count if the project names one of `packages`. */
  readonly adapters?: readonly string[];
  /** Matches the names of a service's variables that concern it. The first match decides. */
  readonly variables?: RegExp;
  /** Names such as `DB_HOST` and `DATABASE_URL` can concern it. */
  readonly isDatabase?: boolean;
  /** Matches the files that its image runs at the first start, if they are not SQL. */
  readonly initScripts?: RegExp;
  /** Matches SQL that only it accepts. */
  readonly sqlDialect?: RegExp;
  /** Of its URLs, the usual one first. Without any, an address is `host:port`. */
  readonly schemes?: readonly string[];
  /** All containers of this kind form one server. */
  readonly isCluster?: boolean;
  /** Matches the variables of its container that list further addresses. */
  readonly advertised?: RegExp;
  /** Set if it takes SQL migrations. Gives the login that a container's variables create. */
  readonly sqlLogin?: (env: Readonly<Record<string, string>>) => { user: string; database: string };
  /** A value for a variable that its clients need, other than an address or a login. */
  readonly setting?: (variable: string, service: string) => string | undefined;
}

export interface DatabaseContainer {
  readonly image: string;
  readonly env: Readonly<Record<string, string>>;
  /** The word after an option of its command, such as `--port`. */
  option(name: string): string | undefined;
}

/** As the field `server` of a machine. An empty or missing text stands for the default. */
export interface DatabaseServer {
  readonly port: string | undefined;
  readonly login: Readonly<Record<string, string | undefined>>;
  readonly isDurable?: boolean;
  readonly survivesPowerLoss?: boolean;
}

/** What `init` needs to run a dependency that it has recognized. */
export interface DependencySigns extends Signs {
  /** Whether these first bytes of a connection are in its protocol. */
  speaks(bytes: NodeBuffer): boolean;
  declare(options: object): DependencyMachine;
  /** How the official or the Bitnami image of a database runs with a container's settings. */
  serverOf?(container: DatabaseContainer): DatabaseServer;
  /** What the user must add to its declaration. */
  readonly todo?: string;
  /** The rows as JSON. Without `database`, the table is in the default one. */
  readTable?(client: Host, host: string, table: string, database?: string): Promise<string[]>;
}
