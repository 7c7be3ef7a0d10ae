/** TLS for the sockets of a real network. */
import { X509Certificate } from 'node:crypto';
import type { Server, Socket } from 'node:net';
import { connect, createServer, type SecureContextOptions, type TLSSocket } from 'node:tls';
import type { ListenOptions, TlsOptions } from '../host/network.ts';

export function contextOptions({
  key,
  cert,
  pfx,
  passphrase,
  ca,
}: TlsOptions): SecureContextOptions {
  const identity = pfx === undefined ? { key, cert } : { pfx: Buffer.from(pfx, 'base64') };
  return { ...identity, ...(passphrase && { passphrase }), ...(ca && { ca }) };
}

/** A peer that has reset its connection before it was accepted has no address any more. */
export const nameOf = ({ remoteAddress, remotePort }: Socket): string =>
  remoteAddress === undefined ? 'a peer that is gone' : `${remoteAddress}:${remotePort}`;

/** `accept` gets the subject of the client's certificate, if it sent a valid one. */
export function createTlsServer(
  tls: TlsOptions,
  onError: ListenOptions['onTlsError'],
  accept: (socket: Socket, subject: string | undefined) => void,
): Server {
  const requestCert = tls.clientAuth !== 'none';
  const options = {
    ...contextOptions(tls),
    requestCert,
    // Only then does the client get a TLS alert. Not every runtime enforces it, so see below.
    rejectUnauthorized: tls.clientAuth === 'required',
    handshakeTimeout: 30_000,
    noDelay: true,
  };
  const server = createServer(options, (socket) => {
    const hasCertificate = requestCert && socket.getPeerCertificate()?.raw !== undefined;
    const isRejected = hasCertificate ? !socket.authorized : tls.clientAuth === 'required';
    if (!isRejected) {
      accept(socket, hasCertificate ? subjectOf(socket) : undefined);
      return;
    }
    onError?.(nameOf(socket), String(socket.authorizationError ?? 'no client certificate'));
    socket.destroy();
  });
  server.on(
    'tlsClientError',
    (error: NodeJS.ErrnoException & { reason?: string }, socket: TLSSocket) => {
      // A health check connects and leaves.
      const hasLeft = error.code === 'ECONNRESET' && !socket.authorizationError;
      if (!hasLeft)
        onError?.(
          nameOf(socket),
          String(socket.authorizationError ?? error.reason ?? error.message),
        );
      socket.destroy();
    },
  );
  return server;
}

/** Runtimes print one name a line, in the opposite order of RFC 2253. Deno does not escape it. */
function subjectOf(socket: TLSSocket): string {
  const { subject = '' } = new X509Certificate(socket.getPeerCertificate().raw);
  const escaped = subject.replace(/\\.| \+ |[,;<>"+]/g, (found) =>
    found.length === 1 ? `\\${found}` : found.replace(' + ', '+'),
  );
  return escaped.split('\n').reverse().join(',');
}

/**
 * Connects to another node of the cluster. Its certificate is not verified, because test
 * certificates rarely name the addresses of nodes. Nodes that authenticate prove the cluster's
 * secret to each other.
 */
export function connectTls(host: string, port: number, tls: TlsOptions): Socket {
  return connect({ ...contextOptions(tls), host, port, rejectUnauthorized: false }).setNoDelay(
    true,
  );
}
