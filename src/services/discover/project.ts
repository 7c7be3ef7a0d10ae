/**
 * What the files of a repository say about how it runs. All of it is plain data, and every path is
 * absolute. It holds no secret: each is replaced when it is read.
 */

import type { Host } from '../../host/host.ts';
import type { DependencyMachine } from '../dependency.ts';
import type { NodeBuffer } from '../effects/protocol.ts';

export interface Project {
  readonly root: string;
  readonly name: string;
  /** In the order in which they start. */
  readonly services: readonly ProjectService[];
  /** Brokers, databases and caches that Ordeal can simulate. */
  readonly servers: readonly ProjectServer[];
  readonly obstacles: readonly Obstacle[];
}

export interface ProjectService {
  /** Lower case letters, digits and hyphens. Unique among services and servers. */
  readonly name: string;
  /** A source file, also where the project starts the built one. */
  readonly entry: string;
  /** Set for a real process. `entry` is then empty. */
  readonly command?: string[];
  readonly cwd: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Files of variables that the service is started with. `env` overrides them. */
  readonly envFiles: readonly string[];
  /** The `host:port` pairs under which other services may reach it. */
  readonly addresses: readonly string[];
  /** A migration program, which runs to its end before the other services start. */
  readonly isSetup: boolean;
  /** From `deploy.replicas`; null if the project does not say. */
  readonly replicas: number | null;
  /** The kinds of server for which it has a client. */
  readonly uses?: readonly string[];
  /** The variables of `env` that no file gives a value, and whose value was chosen by name. */
  readonly guessed?: readonly string[];
}

export interface ProjectServer {
  /** The `kind` of the signs that matched. */
  readonly kind: string;
  readonly name: string;
  /** The `host:port` pairs that the project's files give it. */
  readonly addresses: readonly string[];
  /** The variables of its container. */
  readonly env: Readonly<Record<string, string>>;
  /** In the order in which they run. */
  readonly migrations: readonly Migrations[];
}

export interface Migrations {
  /** A file or a folder of SQL. */
  readonly path: string;
  /** Null if the project's files do not name the database. */
  readonly database: string | null;
}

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
  /** Packages with several back ends. They count if the project names one of `packages`. */
  readonly adapters?: readonly string[];
  /** Matches the names of a service's variables that concern it. The first match decides. */
  readonly variables?: RegExp;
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

/** What `init` needs to run a dependency that it has recognized. */
export interface DependencySigns extends Signs {
  /** Whether these first bytes of a connection are in its protocol. */
  speaks(bytes: NodeBuffer): boolean;
  declare(options: object): DependencyMachine;
  /** What the user must add to its declaration. */
  readonly todo?: string;
  /** The rows as JSON. Without `database`, the table is in the default one. */
  readTable?(client: Host, host: string, table: string, database?: string): Promise<string[]>;
}

/** Something that keeps the project, or a part of it, from running. */
export interface Obstacle {
  /** The service that it concerns; null for the whole project. */
  readonly service: string | null;
  readonly problem: string;
  readonly remedy: string;
}
