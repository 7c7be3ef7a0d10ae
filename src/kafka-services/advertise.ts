/** Replaces the brokers' addresses in responses with those at which a real process reaches them. */

import type { Address } from '../host/network.ts';
import { apiByKey } from '../kafka/protocol/apis.ts';
import { decodeResponse, encodeResponse } from '../kafka/protocol/message.ts';
import type { Api } from '../kafka/protocol/schema.ts';
import type { Stage } from '../services/effects/intercept.ts';

type LocalOf = (address: Address) => Address | undefined;

/** By API: the list with addresses. Old versions of FindCoordinator have theirs in the body. */
const lists: Readonly<Record<string, string>> = {
  Metadata: 'brokers',
  DescribeCluster: 'brokers',
  FindCoordinator: 'coordinators',
  Produce: 'nodeEndpoints',
  Fetch: 'nodeEndpoints',
  ShareFetch: 'nodeEndpoints',
  ShareAcknowledge: 'nodeEndpoints',
};

export const advertising =
  (localOf: LocalOf): Stage =>
  (next) => {
    const awaited = new Map<number, readonly [Api, number]>();
    const onWrite = framing((frame) => {
      const api = frame.length < 12 ? undefined : apiByKey.get(frame.readInt16BE(4));
      if (api && api.name in lists) awaited.set(frame.readInt32BE(8), [api, frame.readInt16BE(6)]);
    });
    return {
      write(bytes) {
        onWrite(bytes);
        return next.write(bytes);
      },
      onData: framing((frame) => {
        const id = frame.length < 8 ? Number.NaN : frame.readInt32BE(4);
        const request = awaited.get(id);
        awaited.delete(id);
        next.onData(request ? rewritten(frame, ...request, localOf) : frame);
      }),
    };
  };

function rewritten(frame: Uint8Array, api: Api, version: number, localOf: LocalOf): Uint8Array {
  const { correlationId, body } = decodeResponse(api, version, frame, 4);
  const all: Address[] = [body, ...(Reflect.get(body as object, lists[api.name]!) ?? [])];
  const named = all.filter(({ host }) => host);
  for (const one of named) Object.assign(one, localOf(one));
  return named.length === 0 ? frame : encodeResponse(api, version, correlationId, body as never);
}

/** Frames keep their length prefix. */
export function framing(onFrame: (frame: Buffer) => void): (bytes: Uint8Array) => void {
  let rest = Buffer.alloc(0);
  return (bytes) => {
    rest = Buffer.concat([rest, bytes]);
    while (rest.length >= 4 && rest.length >= 4 + rest.readUInt32BE(0)) {
      const frame = rest.subarray(0, 4 + rest.readUInt32BE(0));
      rest = rest.subarray(frame.length);
      onFrame(frame);
    }
  };
}
