/** Sends one HTTP request on a connection of its own. */

import type { Micros } from '../../base/ids.ts';
import type { Host } from '../../host/host.ts';
import type { Address, CloseReason } from '../../host/network.ts';
import { headersOf, MessageParser } from '../../node-runtime/modules/http/parse.ts';
import type { HttpResponse } from '../../services/declared/calls.ts';
import type { EncodedRequest } from './message.ts';

export interface Outcome {
  /** Null unless the whole response arrived. */
  readonly response: HttpResponse | null;
  /** Why there is no response. */
  readonly error: string | null;
  /** The `name=value` pairs that the response sets. */
  readonly cookies: readonly string[];
  /** How the server knows this connection. */
  readonly peer: string;
}

export const refused = 'the connection was refused';

/** Responses are kept in the history, so a longer body is truncated. */
const mostBodyBytes = 1 << 18;

const errorOf = (reason: CloseReason): string =>
  reason === 'refused' ? refused : 'the connection ended without a response';

export function exchange(
  host: Host,
  target: Address,
  { call, bytes }: EncodedRequest,
  timeoutUs: Micros,
): Promise<Outcome> {
  return new Promise((resolve) => {
    let status = 0;
    let fields: ReturnType<typeof headersOf> = {};
    let body = Buffer.alloc(0);
    const end = (response: HttpResponse | null, error: string | null): void => {
      const cookies = [fields['set-cookie'] ?? []].flat().map((one) => one.split(';', 1)[0]!);
      resolve({ response, error, cookies, peer: `${host.machine}:${connection.port}` });
      timer.cancel();
      connection.close();
    };
    const parser = new MessageParser('response', {
      onHead({ statusCode, headers }) {
        [status, fields] = [statusCode, headersOf(headers)];
        return call.method === 'HEAD' || status < 200 || status === 204 || status === 304;
      },
      onBody(chunk) {
        const length = Math.min(mostBodyBytes, body.length + chunk.length);
        if (length > body.length) body = Buffer.concat([body, chunk], length);
      },
      onEnd() {
        if (status < 200) return;
        const pairs = Object.entries(fields).map(([name, value]) => [name, String(value)]);
        end({ status, headers: Object.fromEntries(pairs), body: body.toString() }, null);
      },
    });
    const timer = host.timers.after(timeoutUs, () => end(null, 'the request timed out'));
    const connection = host.network.connect(target, {
      onData(data) {
        if (parser.execute(Buffer.from(data)) instanceof Error)
          end(null, 'the response was not HTTP');
      },
      onClose(reason) {
        // A body without a length ends with its connection.
        if (reason === 'ended') parser.finish();
        end(null, errorOf(reason));
      },
    });
    connection.write(Uint8Array.from(bytes));
  });
}

/** The status and the start of the body, or the error. */
export function describeOutcome({ response, error }: Pick<Outcome, 'response' | 'error'>): string {
  if (response === null) return error!;
  // Express sends its errors as a page, with a stack.
  const text = /<pre>(.*?)(<br>|<\/pre>)/s.exec(response.body)?.[1] ?? response.body;
  return `status ${response.status} ${text.replace(/\s+/g, ' ').slice(0, 300)}`.trim();
}
