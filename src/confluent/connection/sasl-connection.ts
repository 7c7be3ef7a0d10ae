/**
 * A connection that authenticates before it opens, and again before its session ends (KIP-368).
 * Requests wait during an exchange. The client above sees none of its frames.
 */
import type { Micros } from '../../base/ids.ts';
import { msToMicros } from '../../base/time.ts';
import type { CloseReason, Connection, ConnectionHandler } from '../../host/network.ts';
import { saslHandshakeApi } from '../../kafka/protocol/apis/17-sasl-handshake.ts';
import { saslAuthenticateApi } from '../../kafka/protocol/apis/36-sasl-authenticate.ts';
import { MalformedError } from '../../kafka/protocol/malformed.ts';
import { decodeResponse, encodeRequest } from '../../kafka/protocol/message.ts';
import { FrameSplitter } from '../../kafka/rpc/framing.ts';
import { textOf, utf8 } from '../../kafka/security/sasl/encoding.ts';
import { WrappedConnection } from '../../kafka/security/sasl/wrapped-connection.ts';
import { int32 } from '../settings/kinds.ts';
import type { Login } from './login.ts';

/** The client counts its own requests up from 0. */
const ownCorrelationId = int32;
/** The share of a session's lifetime after which librdkafka authenticates again. */
const renewalShare = 0.9;

/** Yields requests and receives responses. Returns the session's lifetime in ms, or null. */
function* authenticate(login: Login): Generator<Uint8Array, number | null, Uint8Array> {
  const { mechanism } = login;
  const greeting = yield encodeRequest(saslHandshakeApi, 1, ownCorrelationId, null, { mechanism });
  if (decodeResponse(saslHandshakeApi, 1, greeting).body.errorCode !== 0) return null;
  const exchange = login.exchange();
  let lifetimeMs = 0;
  let step = exchange.next();
  while (!step.done) {
    const request = { authBytes: utf8(step.value) };
    const frame = yield encodeRequest(saslAuthenticateApi, 1, ownCorrelationId, null, request);
    const { body } = decodeResponse(saslAuthenticateApi, 1, frame);
    if (body.errorCode !== 0) return null;
    lifetimeMs = body.sessionLifetimeMs;
    step = exchange.next(textOf(body.authBytes));
  }
  return step.value ? lifetimeMs : null;
}

export class SaslConnection extends WrappedConnection {
  readonly #login: Login;
  readonly #handler: ConnectionHandler;
  protected readonly inner: Connection;
  readonly #frames = new FrameSplitter(int32);
  #steps: ReturnType<typeof authenticate> | null = null;
  #unsent: Uint8Array[] = [];
  #isOpen = false;
  #isRejected = false;
  #begunUs: Micros = 0;
  #renewAtUs: Micros = Number.POSITIVE_INFINITY;

  constructor(
    login: Login,
    connect: (handler: ConnectionHandler) => Connection,
    handler: ConnectionHandler,
  ) {
    super();
    this.#login = login;
    this.#handler = handler;
    this.inner = connect({
      onOpen: () => login.whenReady(() => this.#begin()),
      onData: (bytes) => this.#onData(bytes),
      onClose: (reason) => handler.onClose(this.#closeReason(reason)),
    });
  }

  #closeReason(reason: CloseReason): CloseReason {
    if (!this.#isOpen) return reason === 'timed-out' ? reason : 'refused';
    return this.#isRejected ? 'ended' : reason;
  }

  #begin(): void {
    this.#begunUs = this.#login.host.clock.monotonicUs();
    this.#steps = authenticate(this.#login);
    this.inner.write(this.#steps.next().value as Uint8Array);
  }

  #onData(bytes: Uint8Array): void {
    const frames = this.#frames;
    frames.push(bytes);
    try {
      while (!this.#isRejected && frames.next()) {
        const frame = frames.bytes.subarray(frames.start - 4, frames.end);
        const isOwn = frame.length >= 8 && frame[4] === 0x7f && frame[5] === 0xff;
        if (isOwn && this.#steps !== null) this.#continue(this.#steps.next(frame.subarray(4)));
        else this.#handler.onData(frame);
      }
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      this.#continue({ done: true, value: null });
    }
  }

  #continue(step: IteratorResult<Uint8Array, number | null>): void {
    if (!step.done) {
      this.inner.write(step.value);
    } else if (step.value === null) {
      this.#isRejected = true;
      this.#login.rejected();
      this.inner.close();
    } else {
      this.#steps = null;
      this.#renewAtUs = this.#begunUs + renewalShare * msToMicros(step.value || Infinity);
      for (const frame of this.#unsent.splice(0)) this.inner.write(frame);
      const opens = !this.#isOpen;
      this.#isOpen = true;
      if (opens) this.#handler.onOpen?.();
    }
  }

  write(frame: Uint8Array): boolean {
    const isDue = this.#login.host.clock.monotonicUs() >= this.#renewAtUs;
    if (isDue && this.#steps === null) this.#begin();
    if (this.#isOpen && this.#steps === null) return this.inner.write(frame);
    this.#unsent.push(frame);
    return true;
  }
}
