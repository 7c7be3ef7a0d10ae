/**
 * Enforces client quotas on one node. A response over the quota carries `throttle_time_ms`, and the
 * connection is muted for that long (KIP-219).
 */

import { microsPerMs, msToMicros } from '../../../base/time.ts';
import type { Host } from '../../../host/host.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import { produceApi } from '../../protocol/apis/00-produce.ts';
import { fetchApi } from '../../protocol/apis/01-fetch.ts';
import { shareFetchApi } from '../../protocol/apis/78-share-fetch.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { ResponseInput } from '../../protocol/schema.ts';
import type { Request } from '../../rpc/contract.ts';
import { errorAnswer } from '../../rpc/error-answers.ts';
import { isRequestOf, withEnds } from '../../rpc/request.ts';
import type { QuotaWindow } from '../config.ts';
import { type ClientQuota, clientLimit, connectionLimit, type Limit } from './entities.ts';
import { mutationsOf } from './mutations.ts';
import { Rate } from './rate.ts';

/** The same request. Its response is throttled for the time that `throttleMs` returns, if any. */
export function throttled(request: Request, throttleMs: (response: unknown) => number): Request {
  const mute = (response: unknown): number => {
    const ms = throttleMs(response);
    if (ms > 0) request.session.mute(msToMicros(ms));
    return ms;
  };
  return withEnds(request, {
    respond(response) {
      const throttleTimeMs = mute(response);
      request.respond(throttleTimeMs > 0 ? { ...(response as object), throttleTimeMs } : response);
    },
    respondNothing() {
      mute(null);
      request.respondNothing();
    },
  });
}

function fetchedBytes(response: unknown): number {
  const { responses } = response as ResponseInput<typeof fetchApi>;
  const partitions = responses.flatMap((topic) => topic.partitions);
  return partitions.reduce((sum, { records }) => sum + (records?.length ?? 0), 0);
}

export class Limiter {
  readonly #host: Host;
  readonly #image: MetadataImage;
  readonly #window: QuotaWindow;
  readonly #rates = new Map<string, Rate>();
  #sweepAtSize = 1000;

  constructor(
    host: Host,
    image: MetadataImage,
    window: QuotaWindow = { samples: 11, sampleMs: 1000 },
  ) {
    this.#host = host;
    this.#image = image;
    this.#window = window;
  }

  get isIdle(): boolean {
    return this.#image.security.quotas.size === 0;
  }

  /** Whether a new connection is within the quota of its address. A rejected one does not count. */
  admitsConnection(ip: string): boolean {
    const limit = this.isIdle ? null : connectionLimit(this.#image.security, ip);
    if (this.#charge(limit, 1) === 0) return true;
    this.#charge(limit, -1);
    return false;
  }

  /** Passes the request to `handle` and charges its client for it. */
  handle(request: Request, handle: (request: Request) => void): void {
    const { principal, clientId, requestBytes } = request.session;
    const charge = (quota: ClientQuota, amount: number): number =>
      this.#charge(
        clientLimit(this.#image.security, quota, principal.slice('User:'.length), clientId ?? ''),
        amount,
      );
    const mutations = mutationsOf(request, this.#image);
    const owedMs = mutations?.canReject ? charge('controller_mutation_rate', 0) : 0;
    if (owedMs > 0) {
      const { api, version, body } = request;
      throttled(request, () => owedMs).respond(
        errorAnswer(api, version, body, errorCode.throttlingQuotaExceeded),
      );
      return;
    }
    const mutationMs = mutations === null ? 0 : charge('controller_mutation_rate', mutations.count);
    const produceMs = isRequestOf(request, produceApi)
      ? charge('producer_byte_rate', requestBytes)
      : 0;
    const isFetch = request.api.key === fetchApi.key || request.api.key === shareFetchApi.key;
    const startMs = this.#nowMs();
    handle(
      throttled(request, (response) =>
        Math.max(
          mutations?.canReject ? 0 : mutationMs,
          produceMs,
          isFetch ? charge('consumer_byte_rate', fetchedBytes(response)) : 0,
          Math.min(this.#window.sampleMs, charge('request_percentage', 0)),
        ),
      ),
    );
    // One percent is 10 ms of each second.
    charge('request_percentage', (this.#nowMs() - startMs) / 10);
  }

  /** Returns the throttle time. */
  #charge(limit: Limit | null, amount: number): number {
    if (limit === null) return 0;
    const nowMs = this.#nowMs();
    const rate = this.#rates.get(limit.sharedBy) ?? this.#newRate(limit.sharedBy, nowMs);
    rate.record(amount, nowMs);
    return rate.throttleMs(limit.perSecond, nowMs);
  }

  /** Clients choose their ids, so rates that are no longer used must go. */
  #newRate(key: string, nowMs: number): Rate {
    if (this.#rates.size >= this.#sweepAtSize) {
      for (const [name, rate] of this.#rates) if (rate.isEmpty(nowMs)) this.#rates.delete(name);
      this.#sweepAtSize = 1000 + 2 * this.#rates.size;
    }
    const rate = new Rate(this.#window);
    this.#rates.set(key, rate);
    return rate;
  }

  #nowMs(): number {
    return this.#host.clock.monotonicUs() / microsPerMs;
  }
}
