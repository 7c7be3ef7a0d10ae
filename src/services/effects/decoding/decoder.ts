/**
 * A decoder is the only code that splits a protocol into requests and responses, and pairs them.
 * Fault points, the table of effects and the proxy of a real server all use its frames.
 */

import type { Micros } from '../../../base/ids.ts';
import type { SourceSite } from '../../../node-runtime/probe/probe.ts';
import type { Frame, RequestFrame } from '../../observed/protocol.ts';
import type { Call } from '../table/call.ts';

/** Where the calls of one connection are recorded, as its process sees them. */
export interface CallLog {
  readonly server: string;
  /** False once the trial keeps no more bytes. A call that is still open must keep none either. */
  hasRoom(): boolean;
  /** The sender of the request that is being read. */
  sender(): Pick<Call, 'origin' | 'peer'>;
  /** The time at which the process gets the response that is being read. */
  now(): Micros;
  /** The line at which another service wrote that response. */
  responseSite(): SourceSite | null | undefined;
  /** Appends a call before its reply. The decoder completes it later. */
  add(call: Call): void;
}

export interface DecodedFrame extends Frame {
  /** Called when the process sends the request, or gets the response. */
  record?(log: CallLog): void;
  /** Describes the frame's bytes if the decoder passed them on without understanding them. */
  readonly unread?: string | undefined;
}

export interface DecodedRequest extends DecodedFrame, RequestFrame {
  /** Called when the process gets an injected error in place of the server's response. */
  recordError?(log: CallLog, response: Buffer): void;
}

/**
 * Each method reads the first frame of `bytes`. While that frame is incomplete, it returns null,
 * and is called again with the same bytes and more. A dependency's `protocol` is a decoder too.
 */
export interface Decoder<
  Request extends DecodedRequest = DecodedRequest,
  Response extends DecodedFrame = DecodedFrame,
> {
  request(bytes: Buffer): Request | null;
  response(bytes: Buffer): Response | null;
}
