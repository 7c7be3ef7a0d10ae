/**
 * What stands between a node's listeners and its handlers: authentication of each connection, then
 * quotas and authorization of each request.
 */

import type { Host } from '../../host/host.ts';
import type { NodeConfig } from '../config.ts';
import type { MetadataImage } from '../metadata/image.ts';
import { isNodeClient } from '../metadata/internal-topics.ts';
import type { ConnectionControl, Request } from '../rpc/contract.ts';
import { anonymous, hostOf } from '../rpc/session.ts';
import { Authorizer } from './acl/authorizer.ts';
import { noSecurity } from './config.ts';
import { logRejection, type SecurityContext } from './context.ts';
import { authorize } from './guards/all.ts';
import { Limiter } from './quota/limiter.ts';
import { Authenticator } from './sasl/authenticator.ts';
import { quoted } from './sasl/encoding.ts';

type Handle = (request: Request) => void;

export class Gate {
  readonly #context: SecurityContext;
  readonly #config: NodeConfig;
  readonly #authorizer: Authorizer | null;
  readonly #limiter: Limiter;

  constructor(host: Host, config: NodeConfig, image: MetadataImage) {
    const { security = noSecurity } = config;
    this.#context = { host, security, image };
    this.#config = config;
    this.#authorizer = security.authorizer && new Authorizer(image, security.authorizer);
    this.#limiter = new Limiter(host, image, security.quotaWindow);
  }

  /** Returns what takes the requests of a new connection, and passes those that it admits on. */
  open(connection: ConnectionControl, handle: Handle): Handle {
    const { security } = this.#context;
    const { session, peerSubject } = connection;
    const address = hostOf(session).replace(/^::ffff:/, '');
    if (security.trial?.isTrusted(address)) return handle;
    const { sasl, userOfSubject = String } = security.listeners.get(session.listenerName) ?? {};
    const log = (what: string): void => logRejection(this.#context, session, what);
    let peer: 'client' | 'node' | 'unmapped' = 'client';
    const identify = (user: string | null): void => {
      peer = user === null ? 'node' : 'client';
      session.principal = user === null ? anonymous : `User:${user}`;
      session.access =
        user === null
          ? null
          : (this.#authorizer?.accessOf(session.principal, address, log) ?? null);
    };
    const certified = peerSubject === undefined ? 'ANONYMOUS' : userOfSubject(peerSubject);
    identify(certified ?? 'ANONYMOUS');
    if (certified === null) peer = 'unmapped';
    const authenticator = new Authenticator(this.#context, sasl, connection, identify);
    let isCounted = false;
    return (request) => {
      if (!authenticator.admits(request)) return;
      if (peer === 'unmapped' && !sasl?.isRequired) {
        log(`has the subject ${quoted(peerSubject!)}, which no principal mapping rule matches`);
        request.disconnect();
      } else if (peer === 'node' || this.#limiter.isIdle || this.#isOfNode(request)) {
        isCounted = true;
        handle(request);
      } else if (isCounted || this.#limiter.admitsConnection(address)) {
        isCounted = true;
        this.#limiter.handle(request, handle);
      } else {
        log('exceeds the connection_creation_rate of its address; its connection is closed');
        request.disconnect();
      }
    };
  }

  /** Without a secret, nodes are known only by what they send. */
  #isOfNode({ session }: Request): boolean {
    const { nodeSecret, trial } = this.#context.security;
    if (nodeSecret !== undefined || trial !== undefined) return false;
    return session.listener === 'controller' || isNodeClient(session.clientId);
  }

  /** Returns the request for its handler, or null if it was rejected. */
  authorize(request: Request): Request | null {
    const { access } = request.session;
    if (access === null) return request;
    const autoCreatesTopics = this.#config.settings.autoCreateTopicsEnable;
    return authorize(request, { access, image: this.#context.image, autoCreatesTopics });
  }
}
