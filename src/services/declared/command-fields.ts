/** The fields of a machine that runs as a real process. */

import * as z from 'zod';

/** Where a scenario's own code finds a real process. No fault affects this address. */
export interface RealMachine {
  /** `host:port`. */
  readonly address: string;
  readonly host: string;
  /** The value of `{{port}}`. */
  readonly port: number;
  /** The value of `{{scratch}}`. */
  readonly scratch: string;
  /**
   * The host path of the file or folder that the process sees at `path`. `path` may be relative to
   * the working directory of the process. Call `pathOf` again in each `read`.
   */
  pathOf(path: string): string;
}

export type ReadyCheck = (server: RealMachine) => unknown;

const asList = "expected the program and its arguments as a list, such as ['python3', 'main.py']";

export const commandSchema = z.array(z.string().max(100_000), asList).min(1, asList).max(200);

/** In the order of their numbers on Linux, from 1. */
const signals =
  'HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS';
const [firstRealTimeSignal, lastSignal] = [34, 64];

/** Reads `SIGINT`, `INT`, `2` and `SIGRTMIN+3`, as Docker does. Undefined for any other text. */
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
  /** Services reach it at `<machine>:<port>`. The process itself must listen on `{{port}}`. */
  port: z.int().min(1).max(65_535),
  /** A command that runs once before the first start, such as `mariadb-install-db`. */
  prepare: commandSchema.optional(),
  /** Called after each start, once the port is open, until it neither throws nor returns false. */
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
      user: z.string().min(1).max(63).optional(),
      /** Services also get the password, user and database, in variables such as DATABASE_URL. */
      password: z.string().min(1).max(1_000).optional(),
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

/** The value of `{{scratch}}` on the virtual clock. */
export const scratchPath = '/ordeal/scratch';
