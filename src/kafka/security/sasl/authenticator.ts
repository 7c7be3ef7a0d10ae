/**
 * The SASL state of one connection. Where SASL is required, only ApiVersions and the exchange are
 * served until it succeeds. A session with a lifetime must authenticate again, as the same user and
 * with the same mechanism; a request after its end closes the connection (KIP-368).
 */

import type { Micros } from '../../../base/ids.ts';
import { msToMicros } from '../../../base/time.ts';
import { saslHandshakeApi } from '../../protocol/apis/17-sasl-handshake.ts';
import { apiVersionsApi } from '../../protocol/apis/18-api-versions.ts';
import { saslAuthenticateApi } from '../../protocol/apis/36-sasl-authenticate.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { ConnectionControl, Request } from '../../rpc/contract.ts';
import { errorAnswer } from '../../rpc/error-answers.ts';
import { isRequestOf } from '../../rpc/request.ts';
import { hostOf } from '../../rpc/session.ts';
import type { SaslMechanism, SaslSettings } from '../config.ts';
import { logRejection, type SecurityContext } from '../context.ts';
import { quoted } from './encoding.ts';
import { type Exchange, noToken, type Step } from './exchange.ts';
import { startExchange, startNodeExchange } from './mechanisms.ts';
import { nodeMechanism } from './scram-keys.ts';

/** Kafka's `sasl.server.max.receive.size` and `connection.failed.authentication.delay.ms`. */
const maxUnauthenticatedBytes = 524_288;
const failureDelayUs: Micros = 100_000;
/** Keeps a lifetime in microseconds an exact integer. */
const maxLifetimeMs = 1_000_000_000_000;

type Success = Extract<Step, { kind: 'success' }>;
type Reply = (token: Uint8Array, lifetimeMs: number) => void;

interface Authenticated {
  readonly user: string;
  readonly mechanism: string;
  readonly endUs: Micros | null;
  readonly epoch: number;
}

export class Authenticator {
  readonly #context: SecurityContext;
  readonly #sasl: SaslSettings | undefined;
  readonly #connection: ConnectionControl;
  /** Gets the user's name, or null for a node of the cluster. */
  readonly #onAuthenticated: (user: string | null) => void;
  #exchange: { readonly mechanism: string; readonly next: Exchange } | null = null;
  #session: Authenticated | null = null;
  #hasFailed = false;

  constructor(
    context: SecurityContext,
    sasl: SaslSettings | undefined,
    connection: ConnectionControl,
    onAuthenticated: (user: string | null) => void,
  ) {
    this.#context = context;
    this.#sasl = sasl;
    this.#connection = connection;
    this.#onAuthenticated = onAuthenticated;
    if (sasl?.isRequired) connection.limitFrames(maxUnauthenticatedBytes);
  }

  /** Whether the request goes on to its handler. If not, it has been dealt with. */
  admits(request: Request): boolean {
    if (this.#hasFailed) request.disconnect();
    else if (this.#exchange !== null) this.#continue(request);
    else if (isRequestOf(request, saslHandshakeApi)) return !this.#startsExchange(request);
    else if (this.#session !== null) {
      if (!this.#hasExpired(this.#session)) return true;
      this.#warn(`sent ${request.api.name} after its session expired`);
      request.disconnect();
    } else {
      if (!this.#sasl?.isRequired || request.api.key === apiVersionsApi.key) return true;
      const mechanisms = this.#sasl.mechanisms.join(', ');
      this.#warn(`sent ${request.api.name} without authenticating. Configure SASL (${mechanisms})`);
      request.disconnect();
    }
    return false;
  }

  #hasExpired({ endUs, epoch }: Authenticated): boolean {
    if (endUs !== null && this.#context.host.clock.monotonicUs() > endUs) return true;
    if (epoch === this.#epoch()) return false;
    this.#context.security.trial?.expired(hostOf(this.#connection.session));
    return true;
  }

  #epoch(): number {
    return this.#context.security.trial?.sessionEpoch(hostOf(this.#connection.session)) ?? 0;
  }

  /** False leaves the request to its handler, which returns ILLEGAL_SASL_STATE. */
  #startsExchange(request: Request<typeof saslHandshakeApi>): boolean {
    const { host, security } = this.#context;
    const { mechanism } = request.body;
    const sasl = this.#sasl;
    const session = this.#session;
    if (session?.endUs === null) return false;
    const mechanisms = sasl?.mechanisms ?? [];
    let next: Exchange;
    if (mechanism === nodeMechanism && security.nodeSecret !== undefined && session === null) {
      next = startNodeExchange(host, security.nodeSecret);
    } else if (sasl === undefined) {
      this.#log('tried SASL on a listener without SASL');
      return false;
    } else if (mechanisms.includes(mechanism as SaslMechanism)) {
      next = startExchange(this.#context, sasl, mechanism as SaslMechanism);
    } else {
      this.#fail(`the mechanism ${quoted(mechanism)} is not enabled`, () =>
        request.respond({ errorCode: errorCode.unsupportedSaslMechanism, mechanisms }),
      );
      return true;
    }
    this.#exchange = { mechanism, next };
    if (request.version === 0) {
      this.#connection.readTokens((token) =>
        this.#evaluate(
          token,
          (reply) => this.#connection.sendToken(reply),
          () => {},
        ),
      );
    }
    request.respond({ errorCode: errorCode.none, mechanisms });
    return true;
  }

  #continue(request: Request): void {
    if (!isRequestOf(request, saslAuthenticateApi)) {
      const { api, version, body } = request;
      const response = errorAnswer(api, version, body, errorCode.illegalSaslState);
      this.#fail(`it sent ${api.name} during the SASL exchange`, () => {
        if (response !== null) request.respond(response);
      });
      return;
    }
    this.#evaluate(
      request.body.authBytes,
      (authBytes, sessionLifetimeMs) =>
        request.respond({ errorCode: errorCode.none, authBytes, sessionLifetimeMs }),
      (errorMessage) =>
        request.respond({
          errorCode: errorCode.saslAuthenticationFailed,
          errorMessage,
          authBytes: noToken,
        }),
    );
  }

  #evaluate(token: Uint8Array, reply: Reply, reject: (message: string) => void): void {
    const { mechanism, next } = this.#exchange!;
    const conclude = (taken: Step): void => {
      const step = taken.kind === 'success' ? this.#vetted(taken, mechanism) : taken;
      if (step.kind === 'success') reply(step.token, this.#succeed(step, mechanism));
      else if (step.kind === 'challenge') {
        if (step.rejection !== undefined) this.#log(`was rejected: ${step.rejection}`);
        reply(step.token, 0);
      } else {
        const during = this.#session === null ? 'authentication' : 're-authentication';
        const invalid =
          `Authentication failed during ${during} due to invalid credentials with SASL ` +
          `mechanism ${mechanism}`;
        this.#fail(step.reason, () => reject(step.message ?? invalid));
      }
    };
    const step = next(token);
    if (step instanceof Promise) void step.then(conclude);
    else conclude(step);
  }

  /** Valid credentials can still be revoked, or differ from those of the session. */
  #vetted(step: Success, mechanism: string): Step {
    const session = this.#session;
    if (this.#context.security.trial?.isRevoked(hostOf(this.#connection.session))) {
      return { kind: 'failure', reason: `the credentials of ${quoted(step.user)} are revoked` };
    }
    if (session === null || (session.user === step.user && session.mechanism === mechanism)) {
      return step;
    }
    const message = 'Cannot change the principal or the mechanism during re-authentication';
    return { kind: 'failure', reason: 'it changed its user or mechanism', message };
  }

  /** Returns the lifetime of the session, or 0 if it has no end. */
  #succeed({ user, expiresAtMs }: Success, mechanism: string): number {
    const { clock } = this.#context.host;
    const limits = [
      this.#sasl?.maxReauthMs[mechanism as SaslMechanism] || null,
      expiresAtMs === undefined ? null : Math.max(0, expiresAtMs - clock.wallMs()),
    ].filter((limit) => limit !== null);
    const lifetimeMs = limits.length === 0 ? null : Math.floor(Math.min(...limits, maxLifetimeMs));
    const endUs = lifetimeMs === null ? null : clock.monotonicUs() + msToMicros(lifetimeMs);
    this.#session = { user, mechanism, endUs, epoch: this.#epoch() };
    this.#exchange = null;
    this.#connection.readTokens(null);
    this.#connection.limitFrames(null);
    this.#onAuthenticated(mechanism === nodeMechanism ? null : user);
    return lifetimeMs ?? 0;
  }

  #fail(reason: string, respond: () => void): void {
    this.#hasFailed = true;
    this.#warn(`failed to authenticate: ${reason}`);
    this.#context.host.timers.after(failureDelayUs, () => {
      respond();
      this.#connection.close();
    });
  }

  #warn(what: string): void {
    this.#log(`${what}; its connection is closed`);
  }

  #log(what: string): void {
    logRejection(this.#context, this.#connection.session, what);
  }
}
