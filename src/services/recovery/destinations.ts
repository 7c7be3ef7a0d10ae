/**
 * Watches the places that services write to regularly, for checks that cannot tell during the trial
 * whether an output is missing. A service may have no more to write there, so silence is no
 * violation. It delays the next fault, and is a gap if the writes resume only after that fault.
 */

import type { Micros } from '../../base/ids.ts';
import type { ServiceContext } from '../context/context.ts';
import { isKept } from '../effects/table/row.ts';
import { tableOf } from '../effects/table/table.ts';
import { oncePerProcess } from '../findings/excuses.ts';
import type { EventOrigin } from '../observed/effects.ts';

export interface Destination {
  /** Such as `the writes of relay to topic payments`. */
  readonly name: string;
  readonly service: string;
  /** In order of time. */
  readonly writes: readonly EventOrigin[];
  /** The text of each write; null if Ordeal cannot read its protocol. */
  readonly texts: readonly (string | null)[];
}

/** Writes in fewer different seconds may belong to a start-up, or to one error. */
const leastSeconds = 3;
/** More than this many equal writes of one process are a backlog, even during a fault. */
const mostAttempts = 5;

/** `hasReadEnd`: the scenario may read any key or file, so none counts as a cache or a log. */
export function destinationsOf(context: ServiceContext, hasReadEnd: boolean): Destination[] {
  const { processes, effects, declared } = context;
  // The requests to a server of an unknown protocol stand in for its writes.
  const requests = effects.traffic.connections
    .filter(({ server }) => declared.get(server)?.isCommand)
    .flatMap(({ server, exchanges }) =>
      exchanges.map(({ origin }) => ({ origin, to: server, text: null })),
    );
  const kept = Map.groupBy(
    tableOf(context).filter(isKept),
    ({ origin }) => processes.of(origin)?.service,
  );
  const writes = [...kept.values()].flatMap((own) => {
    const primary = own.filter(({ isSecondary }) => !isSecondary);
    return primary.length === 0 || hasReadEnd ? own : primary;
  });
  const rows = [...writes, ...requests]
    .sort((a, b) => a.origin.atUs - b.origin.atUs)
    .flatMap(({ origin, to, text }) => {
      const service = processes.of(origin)?.service;
      return service ? [{ origin, text, service, name: `the writes of ${service} to ${to}` }] : [];
    });
  return [...Map.groupBy(rows, ({ name }) => name)].map(([name, own]) => ({
    name,
    service: own[0]!.service,
    writes: own.map(({ origin }) => origin),
    texts: own.map(({ text }) => text),
  }));
}

/** Writes during a fault do not count, because dead letters and error logs stop with it. */
export function isRegular(
  context: ServiceContext,
  writes: readonly EventOrigin[],
  firstInputUs: Micros,
): boolean {
  const { disturbances, processes } = context;
  const first = writes[0]!.atUs;
  if (first > firstInputUs && disturbances(0, first).length === 0) return true;
  const calm = writes.filter(({ atUs }) => disturbances(atUs, atUs).length === 0);
  return [...Map.groupBy(calm, (one) => processes.of(one)).values()].some(
    (own) => new Set(own.map(({ atUs }) => Math.floor(atUs / 1e6))).size >= leastSeconds,
  );
}

/** Call it at the end. If the destination stayed silent, the final checks see what it lacks. */
export function noteResumed(
  context: ServiceContext,
  destination: Destination,
  givenUpUs: Micros,
): void {
  const { findings, disturbances } = context;
  const { name, service, writes } = destination;
  const next = writes.find(({ atUs }) => atUs > givenUpUs);
  if (next === undefined || disturbances(givenUpUs, next.atUs).length === 0) return;
  if (isOncePerProcess(context, destination, givenUpUs)) {
    findings.warnings.add(oncePerProcess, service, `${name} are the same in each process`);
    return;
  }
  const message = `${name} stopped for over two minutes, and resumed only after the next fault. If they must not stop, add a flow that ends there`;
  findings.warnings.add('recovery-not-checked', service, message, 1, name);
}

/**
 * Whether each process makes each write once, and no write after `sinceUs` has a new text. Such
 * writes, like the registration of a schema, are no backlog that a restart has released.
 */
function isOncePerProcess(
  context: ServiceContext,
  { writes, texts }: Destination,
  sinceUs: Micros,
): boolean {
  const { processes, disturbances } = context;
  const all = writes.map((origin, at) => ({ origin, text: texts[at] ?? null }));
  return [...Map.groupBy(all, ({ text }) => text)].every(([text, same]) => {
    if (text === null || same[0]!.origin.atUs > sinceUs) return false;
    // A lost response makes a process repeat a write.
    return [...Map.groupBy(same, ({ origin }) => processes.of(origin)).values()].every(
      (own) =>
        own.length <= mostAttempts &&
        own.slice(1).every(({ origin }, at) => {
          return disturbances(own[at]!.origin.atUs, origin.atUs).length > 0;
        }),
    );
  });
}
