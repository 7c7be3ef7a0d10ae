/**
 * The way from the binding into its process. The real addon works on other threads and calls back
 * in later turns of the event loop, in the order in which it finished. So does this.
 */
import type { Micros } from '../base/ids.ts';
import { msToMicros } from '../base/time.ts';
import type { Host } from '../host/host.ts';
import type { Timer } from '../host/timers.ts';
import type { AddonContext } from '../node-runtime/addons.ts';
import { RefusedError } from '../node-runtime/loader/refused.ts';
import { type Cause, currentCause, withCause } from '../node-runtime/probe/current-site.ts';
import { plainErrorOf } from './errors.ts';

export type Callback = (...values: unknown[]) => void;
export type Site = Cause | null;
/** Puts a difference from librdkafka into the trial's result. */
export type Report = (name: string, message: string) => void;

/** A package whose addon the binding replaces. */
export interface ClientPackage {
  /** What reports call it. */
  readonly label: string;
  readonly name: string;
  /** The major and minor version that the binding is tested with. */
  readonly tested: string;
  /** Whether a service can supply OAUTHBEARER tokens. */
  readonly takesTokens: boolean;
}

/** From a thread of the addon to the event loop. It also lets time pass in a loop of calls. */
const handOverUs: Micros = 20;

export class Bridge {
  readonly host: Host;
  readonly realm: AddonContext['realm'];
  readonly bufferOf: AddonContext['bufferOf'];
  readonly report: Report;
  readonly client: ClientPackage;
  /** The name and version of the package that the project has, which may be a fork. */
  readonly installed: string;
  /** Clients made in this process. The number is part of a client's name. */
  clients = 0;
  #posted: (() => void)[] = [];

  constructor({ realm, owner, bufferOf }: AddonContext, report: Report, client: ClientPackage) {
    this.host = realm.host;
    this.realm = realm;
    this.bufferOf = bufferOf;
    this.report = report;
    this.client = client;
    this.installed = `${owner?.name ?? client.name} ${owner?.version ?? ''}`.trim();
  }

  /** The user's line that led to the running call. Null unless the trial runs with call sites. */
  site(): Site {
    return this.realm.probe === null ? null : currentCause();
  }

  /** Also reported in the result, because a service may catch the error and go on. */
  refusal(what: string, advice: string): RefusedError {
    const error = new RefusedError(what, `${advice}, or run the real client against cluster()`);
    this.report(what, error.message);
    return error;
  }

  /** Runs JavaScript of the process in a later event. Promises settle between two tasks. */
  post(task: () => void): void {
    if (this.#posted.push(task) > 1) return;
    const release = this.realm.beginOperation();
    this.host.timers.after(handOverUs, () => {
      const tasks = this.#posted;
      this.#posted = [];
      const run = (at: number): void => {
        this.realm.enter(tasks[at]!);
        if (at + 1 < tasks.length) this.host.timers.soon(() => run(at + 1));
        else release();
      };
      run(0);
    });
  }

  /** Keeps the process alive until the returned function passes its arguments to `callback`. */
  pending(callback: unknown): Callback {
    if (typeof callback !== 'function') throw new Error('Need to specify a callback');
    const release = this.realm.beginOperation();
    const site = this.site();
    return (...values) => {
      const call = (): void => callback(...values);
      this.post(site === null ? call : () => withCause(site, call));
      release();
    };
  }

  /** Calls back with the result of `work`, or with its error. */
  work(callback: unknown, work: () => Promise<unknown>): void {
    const done = this.pending(callback);
    work().then(
      (result) => done(null, result),
      (error: unknown) => done(plainErrorOf(error)),
    );
  }

  /** A negative timeout never ends. */
  timeout(timeoutMs: number, onTimeout: () => void): Timer | null {
    if (timeoutMs < 0) return null;
    return this.host.timers.after(msToMicros(Math.floor(timeoutMs) || 0), onTimeout);
  }
}
