/** Applies HTTP faults to the connections that a service opens, as a proxy on the way would. */

import type { Host } from '../../host/host.ts';
import type { Address } from '../../host/network.ts';
import { statusTexts } from '../../node-runtime/modules/http/status-texts.ts';
import { firstLineOf, requestIn } from '../../services/effects/http/message.ts';
import type { HostSubscriber, Link } from '../../services/effects/intercept.ts';

/** An active fault. */
export interface HttpFault {
  /** It sends or receives the requests. */
  readonly machine: string;
  readonly host: string | undefined;
  /** Null: the server gets the request, and its response is dropped. */
  readonly status: number | null;
  readonly atEnd: (() => void)[];
  left: number;
  failed: number;
}

const respondsAfterUs = 1_000;

/** Connections to a machine for which `isExempt` is true are not read. */
export const httpFaults = (
  host: Host,
  faults: ReadonlySet<HttpFault>,
  isExempt?: (machine: string) => boolean,
): HostSubscriber => ({
  connect: (address) =>
    isExempt?.(address.host) ? undefined : (next) => proxy(host, faults, address, next),
});

function proxy(
  host: Host,
  faults: ReadonlySet<HttpFault>,
  address: Address,
  next: Link,
): Partial<Link> {
  let isHttp: boolean | undefined;
  let timeout: HttpFault | undefined;
  /** Nothing passes any more. The injected response tells the client to close the connection. */
  let isCut = false;
  /** The server's close, while the injected response is still to come. */
  let deferred: (() => void)[] | null = null;
  const inTurn = (event: () => void): void =>
    void (deferred === null ? event() : deferred.push(event));
  const release = (): void => {
    for (const event of deferred ?? []) host.timers.after(0, event);
    deferred = null;
  };
  const cut = (fault: HttpFault): (() => void) => {
    [isCut, deferred] = [true, []];
    fault.failed++;
    return () =>
      host.timers.after(respondsAfterUs, () => {
        if (deferred !== null) next.onData(responseOf(fault.status ?? 504));
        release();
      });
  };
  const selects = (one: HttpFault): boolean =>
    one.left > 0 &&
    [host.machine, address.host].includes(one.machine) &&
    (one.host ?? address.host) === address.host;
  return {
    onEnd: () => inTurn(next.onEnd),
    onClose: (reason) => inTurn(() => next.onClose(reason)),
    onData(bytes) {
      if (isCut) return;
      if (timeout !== undefined && faults.has(timeout)) timeout.atEnd.push(cut(timeout));
      else next.onData(bytes);
    },
    write(bytes) {
      isHttp ??= startsRequest(bytes);
      const fault = isHttp && !isCut ? [...faults].find(selects) : undefined;
      if (fault !== undefined && startsRequest(bytes)) {
        fault.left--;
        if (fault.status === null) timeout = fault;
        else cut(fault)();
      }
      return isCut || next.write(bytes);
    },
    close() {
      release();
      next.close();
    },
    reset() {
      release();
      next.reset();
    },
  };
}

const startsRequest = (bytes: Uint8Array): boolean => requestIn(firstLineOf(bytes)) !== undefined;

function responseOf(status: number): Uint8Array {
  const retry = status === 429 ? 'retry-after: 1\r\n' : '';
  const start = `HTTP/1.1 ${status} ${statusTexts[status] ?? ''}\r\n`;
  return new TextEncoder().encode(`${start}${retry}content-length: 0\r\nconnection: close\r\n\r\n`);
}
