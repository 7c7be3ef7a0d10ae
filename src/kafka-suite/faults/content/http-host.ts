/** Applies HTTP faults to the connections that a service opens, as a proxy on the way would. */
import type { Host } from '../../../host/host.ts';
import type { Address, Connection, ConnectionHandler, Network } from '../../../host/network.ts';
import { statusTexts } from '../../../node-runtime/modules/http/status-texts.ts';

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

export function withHttpFaults(
  host: Host,
  faults: ReadonlySet<HttpFault>,
  isBroker: (host: string) => boolean,
): Host {
  const { machine, clock, timers, random, disk, points, tap } = host;
  const network: Network = {
    listen: (...given) => host.network.listen(...given),
    connect: (address, handler) =>
      isBroker(address.host)
        ? host.network.connect(address, handler)
        : connect(host, faults, address, handler),
  };
  return {
    ...{ machine, clock, timers, random, disk, points, tap, network },
    log: (level, message) => host.log(level, message),
    exit: (code, reason) => host.exit(code, reason),
  };
}

function connect(
  host: Host,
  faults: ReadonlySet<HttpFault>,
  address: Address,
  handler: ConnectionHandler,
): Connection {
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
        if (deferred !== null) handler.onData(responseOf(fault.status ?? 504));
        release();
      });
  };
  const selects = (one: HttpFault): boolean =>
    one.left > 0 &&
    [host.machine, address.host].includes(one.machine) &&
    (one.host ?? address.host) === address.host;
  const connection = host.network.connect(address, {
    onOpen: () => handler.onOpen?.(),
    onDrain: () => handler.onDrain?.(),
    ...(handler.onEnd === undefined ? {} : { onEnd: () => inTurn(() => handler.onEnd!()) }),
    onClose: (reason) => inTurn(() => handler.onClose(reason)),
    onData(bytes) {
      if (isCut) return;
      if (timeout !== undefined && faults.has(timeout)) timeout.atEnd.push(cut(timeout));
      else handler.onData(bytes);
    },
  });
  const write = (bytes: Uint8Array): boolean => {
    isHttp ??= startsRequest(bytes);
    const fault = isHttp && !isCut ? [...faults].find(selects) : undefined;
    if (fault !== undefined && startsRequest(bytes)) {
      fault.left--;
      if (fault.status === null) timeout = fault;
      else cut(fault)();
    }
    return isCut || connection.write(bytes);
  };
  return wrapped(connection, write, release);
}

const wrapped = (
  connection: Connection,
  write: Connection['write'],
  onClosing: () => void,
): Connection => ({
  peer: connection.peer,
  get port() {
    return connection.port!;
  },
  write,
  pauseReading: () => connection.pauseReading(),
  resumeReading: () => connection.resumeReading(),
  endWriting: () => connection.endWriting(),
  close() {
    onClosing();
    connection.close();
  },
  reset() {
    onClosing();
    connection.reset();
  },
});

const startsRequest = (bytes: Uint8Array): boolean =>
  /^[A-Z]+ \S+ HTTP\/1\.[01]\r\n/.test(Buffer.from(bytes.subarray(0, 16_384)).toString('latin1'));

function responseOf(status: number): Uint8Array {
  const retry = status === 429 ? 'retry-after: 1\r\n' : '';
  const start = `HTTP/1.1 ${status} ${statusTexts[status] ?? ''}\r\n`;
  return new TextEncoder().encode(`${start}${retry}content-length: 0\r\nconnection: close\r\n\r\n`);
}
