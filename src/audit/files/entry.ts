/** One setting as a file or `--set` gives it. Its value may be a secret: never print or store it. */
import { printable } from '../../report/printable.ts';
import { UsageError } from '../../sweep/exit.ts';

export type Role = 'broker' | 'topic' | 'producer' | 'consumer' | 'audit';

export interface Entry {
  /** Kafka's dotted name. Empty for a line that is not a setting. */
  readonly name: string;
  readonly value: string;
  /** `server.properties:12`, or `--set`. */
  readonly source: string;
  /** Set if the format determines it. */
  readonly role?: Role;
  /** For the output of `kafka-topics --describe`. */
  readonly topic?: string;
  /** The property, variable or YAML path as it was written. Never print it. */
  readonly key?: string;
  /** The number of its document in the file, or the name of its Compose service. */
  readonly part?: number | string;
  /** Spring's precedence: a lower rank does not override a higher one, even from a later file. */
  readonly rank?: number;
  /** Its value depends on the Spring profile or the Compose service. */
  readonly isDisputed?: boolean;
}

/** The entries of one file, or of all `--set` flags. */
export interface Input {
  /** Null for `--set`. */
  readonly path: string | null;
  readonly entries: readonly Entry[];
  /** The nested keys of a YAML file of unknown purpose. `entries` ignores their nesting. */
  readonly nested?: readonly Entry[];
  /** The text of each line that no entry has, as a value: a command, or a label. */
  readonly rest?: readonly Entry[];
}

export const invalid = ({ source, name }: Entry, problem: string): UsageError =>
  new UsageError(printable(`${source}: ${name}: ${problem}`));
