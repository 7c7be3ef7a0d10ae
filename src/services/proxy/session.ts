/** Connects the proxy of a real server to the decoder of its protocol. */

import type { DependencyTrial } from '../context/dependency.ts';
import type { DecodedFrame, DecodedRequest, Decoder } from '../effects/decoding/decoder.ts';
import { type Read, Reading } from '../effects/decoding/reading.ts';
import { noteUnread } from '../effects/decoding/unread.ts';
import type { ServerClient, WireSession } from '../servers/reader.ts';

/**
 * A proxy's handlers for one connection to a real server. `decoder` splits the bytes into protocol
 * frames, and matches each response to its request.
 */
export interface ServerProxy<Request extends DecodedRequest, Response extends DecodedFrame> {
  readonly decoder: Decoder<Request, Response>;
  /**
   * Which traffic the handlers may change: none, requests, or requests and responses. That traffic
   * is buffered into whole frames. Other bytes pass at once, unchanged.
   */
  readonly rewrites: 'nothing' | 'requests' | 'both';
  /** True while a request that may write data is waiting for its response. */
  readonly isBusy: boolean;
  /** Both handlers get one decoded frame, and return the bytes to forward, or null for none. */
  onRequest(frame: Request, bytes: Buffer): Uint8Array | null;
  onResponse(frame: Response, bytes: Buffer): Uint8Array | null;
}

export function sessionOf<Request extends DecodedRequest, Response extends DecodedFrame>(
  { context, name, originOf }: DependencyTrial,
  { peer }: ServerClient,
  proxy: ServerProxy<Request, Response>,
): WireSession {
  const reading = new Reading(proxy.decoder, (bytes) => {
    const { service } = context.processes.of(originOf(peer)) ?? {};
    if (service !== undefined)
      noteUnread(context, service, name, bytes, context.effects.writes.of('dependency', name));
  });
  const passed = <Frame>(
    reads: Iterable<Read<Frame>>,
    handle: (frame: Frame, bytes: Buffer) => Uint8Array | null,
  ): Uint8Array[] =>
    Array.from(reads, ({ bytes, frame }) => (frame ? handle(frame, bytes) : bytes)).filter(
      (bytes) => bytes !== null,
    );
  return {
    get isBusy() {
      return reading.isReadable && proxy.isBusy;
    },
    request(bytes) {
      const frames = passed(reading.requests(bytes), (...read) => proxy.onRequest(...read));
      return proxy.rewrites === 'nothing' ? [bytes] : frames;
    },
    response(bytes) {
      const frames = passed(reading.responses(bytes), (...read) => proxy.onResponse(...read));
      return proxy.rewrites === 'both' ? frames : [bytes];
    },
  };
}
