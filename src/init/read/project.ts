/**
 * What the files of a repository say about how it runs. All of it is plain data, and every path is
 * absolute. It holds no secret: each is replaced when it is read.
 */

import type { LivenessProbe } from '../../services/declared/probe-fields.ts';

export type { Signs } from '../../services/signs.ts';

export interface Project {
  readonly root: string;
  readonly name: string;
  /** In the order in which they start. */
  readonly services: readonly ProjectService[];
  /** Brokers, databases and caches that Ordeal can simulate. */
  readonly servers: readonly ProjectServer[];
  /** The containers that listen, and that Ordeal does not know. */
  readonly unknownServers?: readonly UnknownServer[];
  readonly obstacles: readonly Obstacle[];
  /** The env files that git ignores. No service refers to them. */
  readonly ignored: readonly string[];
  /** What may hold variables and was not read, each with why. */
  readonly skipped: readonly string[];
}

export interface ProjectService {
  /** Lower case letters, digits and hyphens. Unique among services and servers. */
  readonly name: string;
  /** A source file, also where the project starts the built one. */
  readonly entry: string;
  /** Set for a real process. */
  readonly command?: string[];
  /** The command that builds or installs a real process, and where to run it. */
  readonly build?:
    | { readonly command: string; readonly folder: string; readonly isDone: boolean }
    | undefined;
  /** The manifest, configuration and source files of a real process. */
  readonly files?: readonly string[];
  /** As in a scenario: what the container of a real process has at other paths. */
  readonly mounts?: Readonly<Record<string, string>>;
  readonly cwd: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Files of variables that the service is started with. `env` overrides them. */
  readonly envFiles: readonly string[];
  /** The `host:port` pairs under which other services may reach it. */
  readonly addresses: readonly string[];
  /** A migration program, which runs to its end before the other services start. */
  readonly isSetup: boolean;
  /** No container and no start script runs it, so it may be a tool. */
  readonly isOptional?: boolean;
  /** From `deploy.replicas`; null if the project does not say. */
  readonly replicas: number | null;
  /** From its Kubernetes manifest. A string says why a scenario cannot have it. */
  readonly livenessProbe?: LivenessProbe | string;
  /** The kinds of server for which it has a client. */
  readonly uses?: readonly string[];
  /** How it would reach each of them. */
  readonly logins?: readonly Login[];
  /** The port for a variable that nothing sets. */
  readonly port?: number;
  /** The variables of `env` that no file gives a value, and whose value was chosen by name. */
  readonly guessed?: readonly string[];
}

export interface Login {
  readonly kind: string;
  readonly address: string;
  readonly user?: string;
  readonly database?: string;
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

/** Something that keeps the project, or a part of it, from running. */
export interface Obstacle {
  /** The service that it concerns; null for the whole project. */
  readonly service: string | null;
  readonly problem: string;
  readonly remedy: string;
  /** Only the code suggests it, so it is left out if the service works. */
  readonly isSuspected?: boolean;
}

export interface UnknownServer {
  readonly name: string;
  readonly image: string;
  /** An image's entry point is unknown, so the program may be a guess. */
  readonly command: readonly string[];
  readonly isInstalled: boolean;
  /** The names of its variables. Their values may be credentials. */
  readonly variables: readonly string[];
  readonly port: number;
}
