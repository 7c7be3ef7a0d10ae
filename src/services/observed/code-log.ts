/**
 * What instrumentation reports about the code of one process: which line sent each request, threw,
 * or awaited. It stays empty unless the trial runs with `callSites`.
 */

import type { Micros } from '../../base/ids.ts';
import { secondsToMicros } from '../../base/time.ts';
import type { Cause } from '../../node-runtime/probe/current-site.ts';
import type { CodeProbe, ProbedProcess, SourceSite } from '../../node-runtime/probe/probe.ts';
import type { Work } from '../../node-runtime/probe/work.ts';
import { statusIn } from './http-status.ts';
import type { ServiceProcess } from './processes.ts';

export interface Thrown {
  readonly atUs: Micros;
  readonly error: string;
  readonly site: SourceSite;
}

export interface Wait {
  readonly site: SourceSite;
  readonly fromUs: Micros;
  /** When the wait ended; Infinity while it lasts. */
  toUs: Micros;
}

/** The shortest `await` that is recorded. Shorter ones do not help to explain a failure. */
export const longWaitUs = secondsToMicros(1);
/** The limit on recorded exceptions, and on recorded long waits. */
const mostKept = 10_000;

export class CodeLog {
  readonly thrown: Thrown[] = [];
  readonly #waiting = new Set<Wait>();
  readonly #longWaits: Wait[] = [];
  /**
   * Which source line wrote which bytes to each connection, keyed by local port. Each element
   * covers consecutive bytes, up to the stream offset `end`.
   */
  readonly #writes = new Map<number, (Cause & { end: number })[]>();
  /** The source line that began the last HTTP response to each client, keyed by its `host:port`. */
  readonly responseSites = new Map<string, SourceSite | null>();
  lastCall: { readonly atUs: Micros; readonly site: SourceSite } | null = null;
  lastWork: Work | null = null;
  signalHandlers: readonly SourceSite[] = [];
  handles: ProbedProcess | null = null;

  wrote(
    localPort: number,
    bytes: Uint8Array,
    site: SourceSite | null,
    work: Work | null = null,
  ): void {
    const runs = this.#writes.get(localPort) ?? [];
    this.#writes.set(localPort, runs);
    const last = runs.at(-1);
    if (last?.site !== site || last.work !== work) runs.push({ end: last?.end ?? 0, site, work });
    runs.at(-1)!.end += bytes.length;
  }

  lastWrite(localPort: number): Cause | undefined {
    return this.#writes.get(localPort)?.at(-1);
  }

  get lastCause(): Cause {
    return { site: this.lastCall?.site ?? null, work: this.lastWork };
  }

  /**
   * Returns the source line that wrote the byte at `offset` of the connection from `localPort`.
   * Earlier entries are discarded, so the offsets for one port must not decrease between calls.
   */
  siteOfByte(localPort: number, offset: number): SourceSite | null {
    const runs = this.#writes.get(localPort) ?? [];
    while (runs.length > 1 && runs[0]!.end <= offset) runs.shift();
    return runs[0]?.site ?? null;
  }

  awaits(site: SourceSite, now: () => Micros): () => void {
    const wait: Wait = { site, fromUs: now(), toUs: Number.POSITIVE_INFINITY };
    this.#waiting.add(wait);
    return () => {
      this.#waiting.delete(wait);
      wait.toUs = now();
      const isLong = wait.toUs - wait.fromUs >= longWaitUs;
      if (isLong && this.#longWaits.length < mostKept) this.#longWaits.push(wait);
    };
  }

  /**
   * Returns the long or unfinished `await`s that began between `fromUs` and `toUs`, sorted by
   * start. Of nested ones that began together, the innermost comes last.
   */
  waitsBegun(fromUs: Micros, toUs: Micros): Wait[] {
    // An inner await is recorded before the outer one that waits for it, so reverse the order.
    return [...this.#longWaits, ...this.#waiting]
      .filter((wait) => wait.fromUs >= fromUs && wait.fromUs <= toUs)
      .reverse()
      .sort((a, b) => a.fromUs - b.fromUs);
  }
}

/**
 * Creates the callbacks through which instrumented code reports to the `CodeLog` of a machine's
 * current process, which `running` returns.
 */
export function probeOf(
  running: () => ServiceProcess,
  now: () => Micros,
  isServer: (host: string) => boolean,
): CodeProbe {
  const current = (): CodeLog => running().code;
  return {
    started(handles) {
      current().handles = handles;
    },
    clock() {
      const own = running();
      return { now, hasEnded: () => own.end !== null };
    },
    wrote({ localPort, remoteHost, remotePort }, bytes, site, work) {
      if ((statusIn(bytes) ?? 0) >= 200) {
        // Keep `site` only if the service's own call wrote the response. If a framework responds
        // for a handler, `site` is just an enclosing call, such as `next()`.
        const isOwnCall = current().lastCall?.site === site;
        current().responseSites.set(`${remoteHost}:${remotePort}`, isOwnCall ? site : null);
      }
      current().wrote(localPort, bytes, site, work);
      if (isServer(remoteHost)) running().wrote(localPort, bytes, site, work);
    },
    called(site, work = null) {
      current().lastWork = work;
      current().lastCall = { atUs: now(), site };
    },
    threw({ name, message }, site) {
      const { thrown } = current();
      if (thrown.length < mostKept)
        thrown.push({ atUs: now(), error: `${name}: ${message}`, site });
    },
    awaits: (site) => current().awaits(site, now),
    onSignal(_, { handlers }) {
      current().signalHandlers = handlers;
    },
  };
}
