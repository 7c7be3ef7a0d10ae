/**
 * node:tls, passed through: a secure connection is a plain one of the simulated network, to a peer
 * that is what it says. Nothing is encrypted, no certificate is looked at.
 */
import { callable } from './callable.ts';
import type { ModuleContext } from './context.ts';
import { type ConnectOptions, connectArguments } from './net/options.ts';
import type { Server, ServerClass } from './net/server.ts';
import type { Socket, SocketClass, SocketOptions } from './net/socket.ts';
import { refusedMethods } from './refusals.ts';
import { runtimeModule } from './runtime.ts';

interface Secure extends Socket {
  authorized: boolean;
  encrypted: boolean;
}

interface SecureOptions extends ConnectOptions, SocketOptions {
  readonly socket?: Socket;
  readonly servername?: string;
}

const sessionMethods = {
  getPeerCertificate: (): object => ({}),
  getCertificate: (): object => ({}),
  getProtocol: (): string => 'TLSv1.3',
  getCipher: (): object => ({ name: 'none', standardName: 'none', version: 'TLSv1.3' }),
  getSession: (): undefined => undefined,
  isSessionReused: (): boolean => false,
  setServername(): void {},
  setMaxSendFragment: (): boolean => true,
  disableRenegotiation(): void {},
  getPeerX509Certificate: (): undefined => undefined,
  getX509Certificate: (): undefined => undefined,
};
const ofHandshakes = [
  'renegotiate exportKeyingMaterial setSession setKeyCert getSharedSigalgs getEphemeralKeyInfo',
  'getFinished getPeerFinished getTLSTicket enableTrace',
].join(' ');

export function makeTls({ module, realm }: ModuleContext): unknown {
  const net = module('net') as { Socket: SocketClass; Server: ServerClass };
  class TLSSocket extends net.Socket {
    authorized = true;
    encrypted = true;
    authorizationError = null;
    alpnProtocol = false;
    /** Packages that speak HTTP/2 look here for a class of Node's own, in case they need it. */
    readonly _handle = { _parentWrap: {} };
  }
  Object.assign(
    TLSSocket.prototype,
    sessionMethods,
    refusedMethods('tls', 'TLSSocket', ofHandshakes),
  );
  const secured = (socket: Secure): void => {
    socket.emit('secureConnect');
  };
  const connect = (...values: unknown[]): unknown => {
    const [options, callback] = connectArguments(values) as [SecureOptions, (() => void) | null];
    const plain = options.socket;
    const socket = (plain ?? new TLSSocket(options)) as Secure;
    if (callback !== null) socket.once('secureConnect', callback);
    if (plain !== undefined) {
      Object.assign(plain, sessionMethods, { authorized: true, encrypted: true });
      realm.nextTick(() => secured(socket));
      return socket;
    }
    socket.once('connect', () => secured(socket));
    if (options.timeout) socket.setTimeout(options.timeout);
    return socket.connect(options);
  };
  const initialize = (server: Server, options?: object, given?: () => void): void => {
    Reflect.apply(net.Server, server, [typeof options === 'function' ? {} : options]);
    const onSecure = (typeof options === 'function' ? options : given) as () => void;
    if (onSecure !== undefined) server.on('secureConnection', onSecure);
    server.on('connection', (socket: Secure) => {
      Object.assign(socket, { authorized: false, encrypted: true });
      server.emit('secureConnection', socket);
    });
  };
  const unencrypted = {
    setSecureContext() {},
    addContext() {},
    setTicketKeys() {},
    ...refusedMethods('tls', 'Server', 'getTicketKeys'),
  };
  const TlsServer = callable('Server', net.Server, initialize, unencrypted);
  const { DEFAULT_MIN_VERSION, DEFAULT_MAX_VERSION, DEFAULT_CIPHERS } = runtimeModule('tls') ?? {};
  return {
    TLSSocket,
    Server: TlsServer,
    connect,
    createServer: (options?: object, given?: () => void): Server => new TlsServer(options, given),
    createSecureContext: () => ({ context: {} }),
    checkServerIdentity: () => undefined,
    getCiphers: () => [],
    // No certificate is checked, so every list of authorities has the same effect.
    rootCertificates: [],
    getCACertificates: () => [],
    setDefaultCACertificates() {},
    CLIENT_RENEG_LIMIT: 3,
    CLIENT_RENEG_WINDOW: 600,
    ...{ DEFAULT_MIN_VERSION, DEFAULT_MAX_VERSION, DEFAULT_CIPHERS, DEFAULT_ECDH_CURVE: 'auto' },
  };
}
