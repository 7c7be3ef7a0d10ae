/**
 * Learns where the addresses in a service's code should lead. A connection to an unknown address
 * appears to open, and its first bytes show which server the service expects there.
 */

import { dependencySigns } from '../../dependencies/registry.ts';
import type { Host } from '../../host/host.ts';
import type { Address, Connection, ConnectionHandler, TcpTimeouts } from '../../host/network.ts';
import { addressName, parseAddress } from '../../services/observed/router.ts';
import { addAddress } from '../draft.ts';
import { signs } from '../signs.ts';
import type { Session } from './session.ts';
import { stub } from './stubs.ts';

/** A client that says nothing for this long waits for a greeting, as one of SMTP or MySQL does. */
const speaksWithinUs = 1_000_000;

export function learnAddresses(session: Session): void {
  const { router } = session.services.context;
  const unserved = new Set<string>();
  router.fallback = (host, address, handler) => {
    const name = addressName(address, host.machine);
    if (unserved.has(name) || /undefined|NaN/.test(name))
      return host.network.connect(address, handler);
    return lazyConnection(host, address, handler, (bytes) => {
      const isRouted = router.next(address, host.machine) !== address;
      const kind = kindOf(Buffer.from(bytes), address.port);
      if (kind === undefined) unserved.add(name);
      else if (!isRouted) route(session, name, kind);
      return router.next(address, host.machine);
    });
  };
}

function kindOf(bytes: Buffer, port: number): string | undefined {
  const spoken = dependencySigns.find((one) => one.speaks(bytes));
  if (spoken !== undefined) return spoken.kind;
  if (/^[A-Z]+ \//.test(bytes.toString('latin1', 0, 200))) return 'http';
  const isFramed = bytes.length >= 8 && bytes.readUInt32BE(0) < 65_536;
  if (isFramed && [3, 17, 18].includes(bytes.readUInt16BE(4))) return 'kafka';
  return signs.find((one) => one.port === port)?.kind;
}

function route(session: Session, name: string, kind: string): void {
  const { draft, experiment, services } = session;
  const lead = (key: string, targets: readonly Address[]): void => {
    addAddress(draft, key, name);
    services.context.router.add(parseAddress(name), targets);
  };
  if (kind === 'kafka') lead('cluster', experiment.cluster.bootstrap);
  else if (kind === 'http') {
    const server = httpServerAt(session, name);
    if (server === null) stub(session, parseAddress(name));
    else if (server !== undefined) lead(server, [parseAddress(server)]);
  } else {
    const { machine, port } = signs.find((one) => one.kind === kind)!;
    // A new server makes the session start again.
    if (!draft.servers.some((one) => one.kind === kind))
      draft.servers.push({ kind, name: `${machine}-server`, migrations: [], databases: [] });
    const host = draft.servers.find((one) => one.kind === kind)!.name;
    lead(host, [{ host, port }]);
  }
}

/** Null for an outside service, and undefined for one of the project that does not listen. */
function httpServerAt({ draft, watcher }: Session, name: string): string | null | undefined {
  const { host, port } = parseAddress(name);
  const owner = draft.services.find((one) => one.name === host || one.addresses.includes(name));
  const servers = [...watcher.httpServers.keys()];
  const onPort = (one: string): boolean => parseAddress(one).port === port;
  if (owner === undefined) {
    const isLocal = !host.includes('.') || host === 'host.docker.internal';
    return (isLocal ? servers.find(onPort) : undefined) ?? null;
  }
  const own = servers.filter((one) => parseAddress(one).host === owner.name);
  return own.find(onPort) ?? own[0];
}

function lazyConnection(
  host: Host,
  address: Address,
  handler: ConnectionHandler,
  targetOf: (first: Uint8Array) => Address,
): Connection {
  let inner: Connection | undefined;
  let timeouts: TcpTimeouts | undefined;
  const open = (first: Uint8Array = new Uint8Array()): Connection => {
    inner ??= host.network.connect(targetOf(first), {
      onData: (bytes) => handler.onData(bytes),
      onClose: (reason) => handler.onClose(reason),
      onDrain: () => handler.onDrain?.(),
    });
    if (timeouts) inner.setTimeouts?.(timeouts);
    return inner;
  };
  host.timers.after(100, () => handler.onOpen?.());
  host.timers.after(speaksWithinUs, () => open());
  return {
    peer: `${address.host}:${address.port}`,
    write: (bytes) => open(bytes).write(bytes),
    setTimeouts(given) {
      timeouts = given;
      inner?.setTimeouts?.(given);
    },
    pauseReading: () => inner?.pauseReading(),
    resumeReading: () => inner?.resumeReading(),
    endWriting: () => open().endWriting(),
    close: () => open().close(),
    reset: () => open().reset(),
  };
}
