/** A client's SASL credentials, and its side of PLAIN, SCRAM and OAUTHBEARER. */
import { msToMicros } from '../../base/time.ts';
import type { Host } from '../../host/host.ts';
import { secretStream } from '../../host/random.ts';
import type { Timer } from '../../host/timers.ts';
import { fromBase64, toBase64, utf8 } from '../../kafka/security/sasl/encoding.ts';
import { scramNonce } from '../../kafka/security/sasl/scram.ts';
import {
  maxIterations,
  type Salting,
  saltPassword,
  scramMechanisms,
  sign,
  verifierOf,
  xor,
} from '../../kafka/security/sasl/scram-keys.ts';
import type { Bridge } from '../bridge.ts';
import { codes, Failure, plainError } from '../errors.ts';
import type { Settings } from '../settings/settings.ts';

export interface LoginParts {
  readonly bridge: Bridge;
  readonly settings: Settings;
  readonly dispatch: (name: string, ...values: unknown[]) => void;
  readonly onError: (code: number) => void;
}

/** Yields each message and receives the broker's. Returns whether the broker's were right. */
export type Exchange = Generator<string, boolean, string>;

const tokenRetryUs = msToMicros(10_000);
/** The share of a token's lifetime after which librdkafka asks for the next. */
const refreshShare = 0.8;

/** A derivation takes tens of milliseconds, and every connection of every trial repeats it. */
const derivedKeys = new Map<string, Uint8Array>();

function keyOf(password: string, salting: Salting): Uint8Array {
  const name = [salting.mechanism, salting.iterations, toBase64(salting.salt), password].join();
  if (derivedKeys.size > 1000) derivedKeys.clear();
  if (!derivedKeys.has(name)) derivedKeys.set(name, saltPassword(password, salting));
  return derivedKeys.get(name)!;
}

export class Login {
  readonly mechanism: string;
  readonly host: Host;
  readonly #parts: LoginParts;
  #username: string;
  #password: string;
  #bearer: string | null = null;
  #waiting: (() => void)[] = [];
  #refresh: Timer | null = null;

  /** Null if the client does not use SASL. */
  static of(parts: LoginParts): Login | null {
    const { global } = parts.settings;
    if (!global.values['security.protocol'].startsWith('sasl')) return null;
    const mechanism = global.values['sasl.mechanisms'];
    if (mechanism === 'GSSAPI') {
      const advice = 'set sasl.mechanism to PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512';
      throw new Failure(codes.state, parts.bridge.refusal('Kerberos', advice).message);
    }
    if (mechanism === 'OAUTHBEARER') return new Login(parts);
    if (mechanism !== 'PLAIN' && !Object.hasOwn(scramMechanisms, mechanism))
      throw new Failure(codes.state, `Unsupported SASL mechanism: ${mechanism}`);
    if (!global.isGiven('sasl.username') || !global.isGiven('sasl.password'))
      throw new Failure(codes.state, 'sasl.username and sasl.password must be set');
    return new Login(parts);
  }

  private constructor(parts: LoginParts) {
    const { values } = parts.settings.global;
    this.#parts = parts;
    this.host = parts.bridge.host;
    this.mechanism = values['sasl.mechanisms'];
    this.#username = values['sasl.username'];
    this.#password = values['sasl.password'];
  }

  start(): void {
    if (this.mechanism === 'OAUTHBEARER') this.#requestToken();
  }

  close(): void {
    this.#refresh?.cancel();
  }

  setPassword(username: string, password: string): void {
    this.#username = username;
    this.#password = password;
  }

  /** `extensions` has keys and values in turn. */
  setToken(token: string, expiresAtMs: number, extensions: readonly string[]): void {
    const nowMs = this.host.clock.wallMs();
    if (!(expiresAtMs > nowMs)) {
      const message = `Must supply an unexpired token: now=${nowMs}ms, exp=${expiresAtMs}ms`;
      throw plainError(codes.invalidArgument, message);
    }
    const pairs = extensions.map((one, at) => `${one}${at % 2 === 0 ? '=' : '\x01'}`).join('');
    this.#bearer = `n,,\x01auth=Bearer ${token}\x01${pairs}\x01`;
    const leftMs = Math.min(expiresAtMs - nowMs, 1e12);
    this.#requestTokenIn(msToMicros(Math.ceil(refreshShare * leftMs)));
    for (const callback of this.#waiting.splice(0)) callback();
  }

  tokenFailed(): void {
    this.rejected();
    this.#requestTokenIn(tokenRetryUs);
  }

  rejected(): void {
    this.#parts.onError(codes.authentication);
  }

  /** Calls back, perhaps at once, when there are credentials to send. */
  whenReady(callback: () => void): void {
    if (this.mechanism === 'OAUTHBEARER' && this.#bearer === null) this.#waiting.push(callback);
    else callback();
  }

  *exchange(): Exchange {
    if (this.mechanism === 'PLAIN') yield `\0${this.#username}\0${this.#password}`;
    else if (this.mechanism !== 'OAUTHBEARER') return yield* this.#scram();
    // A challenge reports an invalid token, and the client has to acknowledge it.
    else if ((yield this.#bearer!) !== '') yield '\x01';
    return true;
  }

  *#scram(): Exchange {
    const mechanism = scramMechanisms[this.mechanism as keyof typeof scramMechanisms];
    const nonce = scramNonce(this.host.random.stream(secretStream));
    const first = `n=${this.#username.replaceAll('=', '=3D').replaceAll(',', '=2C')},r=${nonce}`;
    const challenge = yield `n,,${first}`;
    const [, both = '', encoded = '', count] = /^r=([^,]+),s=([^,]+),i=(\d+)/.exec(challenge) ?? [];
    const [salt, iterations] = [fromBase64(encoded), Number(count)];
    if (!both.startsWith(nonce) || salt === null || !(iterations <= maxIterations)) return false;
    const salting = { mechanism, salt, iterations };
    const key = keyOf(this.#password, salting);
    this.#parts.bridge.realm.onKeyDerived?.(salt, key);
    const last = `c=${toBase64(utf8('n,,'))},r=${both}`;
    const message = `${first},${challenge},${last}`;
    const { storedKey, serverKey } = verifierOf(key, salting);
    const proof = xor(sign(mechanism, key, 'Client Key'), sign(mechanism, storedKey, message));
    const signature = yield `${last},p=${toBase64(proof)}`;
    return signature === `v=${toBase64(sign(mechanism, serverKey, message))}`;
  }

  #requestTokenIn(delayUs: number): void {
    this.#refresh?.cancel();
    this.#refresh = this.host.timers.after(delayUs, () => this.#requestToken());
  }

  #requestToken(): void {
    const { dispatch, settings } = this.#parts;
    dispatch('oauthbearer_token_refresh_cb', settings.global.values['sasl.oauthbearer.config']);
  }
}
