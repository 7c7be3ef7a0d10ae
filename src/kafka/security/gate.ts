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
import { authorize } from './guards/all.ts';
import { Limiter } from './quota/limiter.ts';
import { Authenticator } from './sasl/authenticator.ts';
import { quoted } from './sasl/encoding.ts';
import type { SecurityContext } from './sasl/mechanisms.ts';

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
    this.#authorizer = security.authorizer && new Authorizer(host, image, security.authorizer);
    this.#limiter = new Limiter(host, image, security.quotaWindow);
  }

  /** Returns what takes the requests of a new connection, and passes those that it admits on. */
  open(connection: ConnectionControl, handle: Handle): Handle {
    const { host, security } = this.#context;
    const { session, peerSubject } = connection;
    const address = hostOf(session).replace(/^::ffff:/, '');
    if (security.trial?.isTrusted(address)) return handle;
    const listener = security.listeners.get(session.listenerName);
    let isNode = false;
    const identify = (user: string | null): void => {
      isNode = user === null;
      session.principal = user === null ? anonymous : `User:${user}`;
      session.access = isNode
        ? null
        : (this.#authorizer?.accessOf(session.principal, address) ?? null);
    };
    const user =
      peerSubject === undefined || listener?.sasl?.isRequired
        ? 'ANONYMOUS'
        : (listener?.userOfSubject ?? String)(peerSubject);
    identify(user ?? 'ANONYMOUS');
    const authenticator = new Authenticator(this.#context, listener?.sasl, connection, identify);
    let isAdmitted = false;
    return (request) => {
      if (!authenticator.admits(request)) return;
      if (isNode) handle(request);
      else if (user === null && session.principal === anonymous) {
        const subject = quoted(peerSubject ?? '');
        host.log(
          'warn',
          `${session.peer}: no rule of ssl.principal.mapping.rules matches ${subject}`,
        );
        request.disconnect();
      } else if (isAdmitted || this.#isOfNode(request) || this.#limiter.admitsConnection(address)) {
        isAdmitted = true;
        this.#serve(request, handle);
      } else request.disconnect();
    };
  }

  /** Without a secret, nodes are known only by what they send. */
  #isOfNode({ session }: Request): boolean {
    const { nodeSecret, trial } = this.#context.security;
    if (nodeSecret !== undefined || trial !== undefined) return false;
    return session.listener === 'controller' || isNodeClient(session.clientId);
  }

  #serve(request: Request, handle: Handle): void {
    if (this.#limiter.isIdle || this.#isOfNode(request)) handle(request);
    else this.#limiter.handle(request, handle);
  }

  /** Returns the request for its handler, or null if it was rejected. */
  authorize(request: Request): Request | null {
    const { access } = request.session;
    if (access === null) return request;
    const autoCreatesTopics = this.#config.settings.autoCreateTopicsEnable;
    return authorize(request, { access, image: this.#context.image, autoCreatesTopics });
  }
}
