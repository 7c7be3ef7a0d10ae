/**
 * A network whose outgoing connections authenticate as a node of the cluster before they open, so
 * that channels and clients above it need to know nothing about SASL or TLS.
 */
import type { Host } from '../../../host/host.ts';
import type {
  Address,
  CloseReason,
  Connection,
  ConnectionHandler,
  Network,
  TlsOptions,
} from '../../../host/network.ts';
import { secretStream } from '../../../host/random.ts';
import { saslHandshakeApi } from '../../protocol/apis/17-sasl-handshake.ts';
import { saslAuthenticateApi } from '../../protocol/apis/36-sasl-authenticate.ts';
import { errorCode } from '../../protocol/errors.ts';
import { MalformedError } from '../../protocol/malformed.ts';
import { decodeResponse, encodeRequest } from '../../protocol/message.ts';
import { FrameSplitter } from '../../rpc/framing.ts';
import { textOf, toBase64, utf8 } from './encoding.ts';
import { scramNonce } from './scram.ts';
import {
  equalInConstantTime,
  nodeMechanism,
  nodeSalting,
  saltPassword,
  sign,
  verifierOf,
  xor,
} from './scram-keys.ts';
import { WrappedConnection } from './wrapped-connection.ts';

export interface NodeCredentials {
  readonly secret: string | undefined;
  readonly tlsFor: (address: Address) => TlsOptions | undefined;
}

export function asNode(host: Host, { secret, tlsFor }: NodeCredentials): Host {
  const network: Network = {
    listen: (...given) => host.network.listen(...given),
    connect: (address, handler) =>
      secret === undefined
        ? host.network.connect(address, handler, tlsFor(address))
        : new NodeConnection(host, address, handler, secret, tlsFor(address)),
  };
  const { machine, clock, timers, random, disk, points, tap } = host;
  return {
    ...{ machine, clock, timers, random, disk, points, tap, network },
    log: (...line) => host.log(...line),
    exit: (code, reason) => host.exit(code, reason),
  };
}

/** Yields each request and receives its response. Returns whether both sides know the secret. */
function* exchange(secret: string, nonce: string): Generator<Uint8Array, boolean, Uint8Array> {
  const token = (text: string): Uint8Array =>
    encodeRequest(saslAuthenticateApi, 2, 0, null, { authBytes: utf8(text) });
  const tokenOf = (frame: Uint8Array): Uint8Array =>
    decodeResponse(saslAuthenticateApi, 2, frame).body.authBytes;
  const greeted = yield encodeRequest(saslHandshakeApi, 1, 0, null, { mechanism: nodeMechanism });
  if (decodeResponse(saslHandshakeApi, 1, greeted).body.errorCode !== errorCode.none) return false;
  const first = `n=node,r=${nonce}`;
  const challenge = textOf(tokenOf(yield token(`n,,${first}`)));
  if (!challenge.startsWith(`r=${nonce}`)) return false;
  const last = `c=biws,${challenge.split(',')[0]}`;
  const message = `${first},${challenge},${last}`;
  const salted = saltPassword(secret, nodeSalting);
  const { mechanism, storedKey, serverKey } = verifierOf(salted, nodeSalting);
  const proof = xor(sign(mechanism, salted, 'Client Key'), sign(mechanism, storedKey, message));
  const signature = tokenOf(yield token(`${last},p=${toBase64(proof)}`));
  return equalInConstantTime(signature, utf8(`v=${toBase64(sign(mechanism, serverKey, message))}`));
}

class NodeConnection extends WrappedConnection {
  readonly #host: Host;
  readonly #handler: ConnectionHandler;
  protected readonly inner: Connection;
  readonly #frames = new FrameSplitter(4096);
  #exchange: ReturnType<typeof exchange> | null;
  #unsent: Uint8Array[] = [];
  #isRejected = false;

  constructor(
    host: Host,
    address: Address,
    handler: ConnectionHandler,
    secret: string,
    tls: TlsOptions | undefined,
  ) {
    super();
    this.#host = host;
    this.#handler = handler;
    const steps = exchange(secret, scramNonce(host.random.stream(secretStream)));
    this.#exchange = steps;
    const events: ConnectionHandler = {
      onData: (bytes) => this.#onData(bytes),
      onDrain: () => handler.onDrain?.(),
      onClose: (reason) => handler.onClose(this.#closeReason(reason)),
    };
    this.inner = host.network.connect(address, events, tls);
    this.inner.write(steps.next().value as Uint8Array);
  }

  /** Before the exchange has ended, nothing of the handler's was sent. */
  #closeReason(reason: CloseReason): CloseReason {
    const wasLost = this.#isRejected || reason === 'ended' || reason === 'reset';
    return this.#exchange !== null && wasLost ? 'refused' : reason;
  }

  #onData(bytes: Uint8Array): void {
    if (this.#exchange === null) {
      this.#handler.onData(bytes);
      return;
    }
    const step = this.#step(this.#exchange, bytes);
    if (step === null) return;
    if (typeof step !== 'boolean') this.inner.write(step);
    else if (step) {
      this.#exchange = null;
      for (const unsent of this.#unsent.splice(0)) this.inner.write(unsent);
      this.#handler.onOpen?.();
    } else {
      this.#isRejected = true;
      const remedy = 'Give all nodes the same security settings and ordeal.node.secret';
      this.#host.log('warn', `${this.peer} does not accept this node. ${remedy}`);
      this.inner.close();
    }
  }

  /** The next request, the outcome, or null while the response is incomplete. */
  #step(steps: ReturnType<typeof exchange>, bytes: Uint8Array): Uint8Array | boolean | null {
    const frames = this.#frames;
    frames.push(bytes);
    try {
      return frames.next()
        ? steps.next(frames.bytes.subarray(frames.start, frames.end)).value
        : null;
    } catch (error) {
      if (error instanceof MalformedError) return false;
      throw error;
    }
  }

  write(bytes: Uint8Array): boolean {
    if (this.#exchange === null) return this.inner.write(bytes);
    this.#unsent.push(bytes);
    return true;
  }
}
