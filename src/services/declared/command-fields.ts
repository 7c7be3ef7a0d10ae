/** The fields of a machine that runs as a real process. */

import * as z from 'zod';

/** How the callbacks of a scenario reach a real process. No fault affects this address. */
export interface RealMachine {
  /** The address of the process, as `host:port`. */
  readonly address: string;
  readonly host: string;
  /** The port that replaces the placeholder `{{port}}` in the process's command. */
  readonly port: number;
  /** The scratch directory that replaces the placeholder `{{scratch}}` in the process's command. */
  readonly scratch: string;
  /**
   * Returns the host's path of the file or folder that the process sees at `path`, which may be
   * relative to its working directory. Do not keep the result: call `pathOf` in each `read`
   * callback.
   */
  pathOf(path: string): string;
}

export type ReadyCheck = (server: RealMachine) => unknown;

const asList = "expected the program and its arguments as a list, such as ['python3', 'main.py']";

export const commandSchema = z.array(z.string().max(100_000), asList).min(1, asList).max(200);

/** The names of the signals, in the order of their numbers on Linux, from 1. */
const signals =
  'HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS';
const [firstRealTimeSignal, lastSignal] = [34, 64];

/**
 * Returns the number of a signal written as Docker accepts it: `SIGINT`, `INT`, `2` or
 * `SIGRTMIN+3`. Undefined for any other text.
 */
export function signalNumberOf(text: string): number | undefined {
  const name = text.toUpperCase().replace(/^SIG/, '');
  const realTime = /^RTMIN(\+\d+)?$/.exec(name);
  const named = realTime
    ? firstRealTimeSignal + Number(realTime[1] ?? 0)
    : signals.split(' ').indexOf(name) + 1;
  const number = /^\d+$/.test(name) ? Number(name) : named;
  return number >= 1 && number <= lastSignal ? number : undefined;
}

export const stopSignalSchema = z
  .string()
  .refine((text) => signalNumberOf(text) !== undefined, 'expected a signal, such as SIGINT');

export const serverFields = z.strictObject({
  /**
   * The port at which services reach the server, as `<machine>:<port>`. The process itself must
   * listen on the port that Ordeal substitutes for `{{port}}`.
   */
  port: z.int().min(1).max(65_535),
  /** A command that runs once before the first start, such as `mariadb-install-db`. */
  prepare: commandSchema.optional(),
  /**
   * A readiness check. After each start, once the port is open, it is called repeatedly until it
   * neither throws nor returns false.
   */
  ready: z
    .custom<ReadyCheck>((given) => typeof given === 'function', 'expected a function')
    .optional(),
  /** If true, acknowledged writes survive SIGKILL, so the default faults crash and restart it. */
  isDurable: z.boolean().optional(),
  /** If true, the server syncs before it acknowledges, so the default faults cut its power too. */
  survivesPowerLoss: z.boolean().optional(),
  /** The account and default database with which Ordeal logs in. Used with `protocol`. */
  login: z
    .strictObject({
      /** The account's name. */
      user: z.string().min(1).max(63).optional(),
      /**
       * The account's password. If it is set, services get it, with the user and the database, in
       * variables such as DATABASE_URL.
       */
      password: z.string().min(1).max(1_000).optional(),
      /** The default database. */
      database: z.string().min(1).max(63).optional(),
      /** The MongoDB database that has the user. Default: `admin`. */
      authSource: z.string().min(1).max(63).optional(),
    })
    .optional(),
});

export const placeholder = /\{\{([a-z][\w:-]*)\}\}/g;

/** Escapes each `{{name}}`, so that a process gets `text` literally. */
export const withoutPlaceholders = (text: string): string =>
  text.replace(placeholder, '{{braces}}$1}}');

/** The scratch directory (`{{scratch}}`) of a real process that runs on the virtual clock. */
export const scratchPath = '/ordeal/scratch';
