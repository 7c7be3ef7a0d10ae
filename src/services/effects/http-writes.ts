/** Notices the HTTP requests of services to which a process responds with a 2xx status. */

import type { Connection } from '../../host/network.ts';
import { headersOf } from '../../node-runtime/modules/http/parse.ts';
import { readRequests } from '../../node-runtime/modules/http/read-requests.ts';
import type { ServiceContext } from '../context.ts';
import type { ServiceProcess } from '../machines/processes.ts';
import type { HostSubscriber } from './intercept.ts';
import { statusOf } from './responses.ts';
import type { Store, Write } from './writes.ts';

/** `server` is the process of a service, or the name of a dependency. */
export function recordingRequests(
  { effects, processes }: ServiceContext,
  server: ServiceProcess | string,
): HostSubscriber {
  const isService = typeof server !== 'string';
  const host = isService ? server.service : server;
  return {
    accept(next, connection) {
      if (processes.on(connection.peer.split(':')[0]!).length === 0) return {};
      const base = new URL(`http://${host}:${connection.port}`).origin;
      const store = (): Store =>
        isService ? effects.writes.of('service', base) : effects.writes.of('dependency', host);
      const requests: Write[] = [];
      const statuses: number[] = [];
      let state: 'new' | 'http' | 'other' = 'new';
      // A server can respond before the end of the request.
      const pair = (): void => {
        if (requests.length === 0 || statuses.length === 0) return;
        const [request, status] = [requests.shift()!, statuses.shift()!];
        if (status < 300 && !(isService && server.wasKilled)) store().add(request);
      };
      const close = (): void => {
        if (state === 'new')
          store().problem ??= `a service sent ${host} something other than HTTP/1.1, so its writes are unknown`;
        state = 'other';
      };
      const parser = readRequests({ close } as Connection, (head, value) => {
        state = 'http';
        const topic = `${base}${head.url.startsWith('/') ? head.url : '/'}`;
        const pairs = Object.entries(headersOf(head.headers));
        const headers = Object.fromEntries(pairs.map(([name, text]) => [name, String(text)]));
        const origin = effects.originOfPeer(connection.peer);
        const name = new URL(topic).pathname;
        requests.push({ origin, name, type: head.method, record: { topic, value, headers } });
        pair();
      });
      return {
        onData(bytes) {
          if (state !== 'other') parser.onData(bytes);
          next.onData(bytes);
        },
        write(bytes) {
          if (state === 'new' && String.fromCharCode(...bytes.subarray(0, 5)) !== 'HTTP/') close();
          const status = state === 'other' ? null : statusOf(bytes);
          if (status !== null) statuses.push(status);
          pair();
          return next.write(bytes);
        },
      };
    },
  };
}
