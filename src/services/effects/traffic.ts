/**
 * Counts the bytes that processes exchange with servers outside the messaging system, which bounds
 * the memory of their calls. It keeps the bytes only for a real server. They are what the process
 * saw: with injected errors, and without lost responses.
 */

import type { ServiceContext } from '../context/context.ts';
import { type Exchange, recorded } from '../observed/effects.ts';
import type { ServiceProcess } from '../observed/processes.ts';
import type { HostSubscriber } from './intercept.ts';

const bytesPerEntry = 100;

const textOf = ({ buffer, byteOffset, length }: Uint8Array): string =>
  Buffer.from(buffer, byteOffset, length).toString('latin1');

export function recordingTraffic(client: ServiceProcess, context: ServiceContext): HostSubscriber {
  const { machine, incarnation, code } = client;
  const { traffic } = context.effects;
  const count = ({ length }: Uint8Array): void => {
    traffic.bytesLeft -= length + bytesPerEntry;
    if (traffic.bytesLeft >= 0) return;
    const message =
      'the trial had too much traffic to record, so it does not know which later Redis and HTTP calls failed: lower the load';
    context.findings.warnings.add('calls-not-recorded', 'load', message);
  };
  return {
    connect({ host: server }) {
      if (context.messaging.isServer(server) || traffic.bytesLeft < 0) return undefined;
      const keepsBytes = context.declared.get(server)?.isCommand;
      const exchanges: Exchange[] = [];
      if (keepsBytes) traffic.connections.push({ server, exchanges });
      return (next, connection) => ({
        write(bytes) {
          if (traffic.bytesLeft < 0 || client.wasKilled) return next.write(bytes);
          count(bytes);
          client.sentUs.set(server, context.now());
          if (!keepsBytes) return next.write(bytes);
          const cause = code.lastWrite(connection.port!);
          const origin = { machine, incarnation, atUs: context.now(), ...recorded(cause) };
          const peer = `${machine}:${connection.port}`;
          exchanges.push({ origin, peer, sent: textOf(bytes), received: '', doneUs: Infinity });
          return next.write(bytes);
        },
        onData(bytes) {
          if (traffic.bytesLeft < 0) return next.onData(bytes);
          count(bytes);
          const last = exchanges.at(-1);
          if (last === undefined) return next.onData(bytes);
          last.received += textOf(bytes);
          last.doneUs = context.now();
          const sites = context.processes.on(server).at(-1)?.code.responseSites;
          last.responseSite = sites?.get(`${machine}:${connection.port}`);
          next.onData(bytes);
        },
      });
    },
  };
}
