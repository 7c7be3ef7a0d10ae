/**
 * A broker's limits on copying replicas (KIP-73, KIP-113). A dynamic broker setting gives the rate,
 * and a topic setting lists the replicas that it applies to. All traffic of a listed replica counts
 * towards the rate, but callers hold back only replicas that are out of sync.
 */
import { getOrCreate } from '../../../base/collections.ts';
import type { NodeId } from '../../../base/ids.ts';
import type { Host } from '../../../host/host.ts';
import type { ConfigOverrides, MetadataImage } from '../../metadata/image.ts';
import { throttleConfigs, throttledPartitions } from '../../metadata/throttle-configs.ts';
import { ByteRate } from './byte-rate.ts';

export interface ThrottleOptions {
  readonly clock: Host['clock'];
  readonly node: NodeId;
  readonly image: () => MetadataImage | null;
}

interface Replica {
  readonly topic: string;
  readonly index: number;
}

export class Throttle {
  readonly #options: ThrottleOptions;
  readonly #rateName: string;
  readonly #nodeName: string;
  readonly #measured = new ByteRate();

  constructor(options: ThrottleOptions, rateName: string) {
    this.#options = options;
    this.#rateName = rateName;
    this.#nodeName = String(options.node);
  }

  get isSet(): boolean {
    return this.#limit() !== undefined;
  }

  get isExceeded(): boolean {
    const limit = this.#limit();
    if (limit === undefined) return false;
    return this.#measured.perSecond(this.#options.clock.monotonicUs()) > Number(limit);
  }

  record(bytes: number): void {
    if (bytes > 0) this.#measured.record(bytes, this.#options.clock.monotonicUs());
  }

  /** The broker's own value takes precedence over the cluster-wide one. */
  #limit(): string | undefined {
    const configs = this.#options.image()?.brokerConfigs;
    if (configs === undefined || configs.size === 0) return undefined;
    return configs.get(this.#nodeName)?.get(this.#rateName) ?? configs.get('')?.get(this.#rateName);
  }
}

/** The throttle on what a broker sends as a leader, or on what it fetches as a follower. */
export class ReplicationThrottle extends Throttle {
  readonly #options: ThrottleOptions;
  readonly #listName: string;
  /** A topic's overrides are replaced on each change, so a parsed list cannot become stale. */
  readonly #lists = new WeakMap<ConfigOverrides, (index: number) => boolean>();

  constructor(options: ThrottleOptions, side: 'leader' | 'follower') {
    super(options, throttleConfigs[side].rate);
    this.#options = options;
    this.#listName = throttleConfigs[side].replicas;
  }

  /** Whether the topic lists this broker's replica. */
  covers({ topic, index }: Replica): boolean {
    const overrides = this.#options.image()?.topicConfigs.get(topic);
    if (overrides === undefined) return false;
    const isListed = getOrCreate(this.#lists, overrides, () =>
      throttledPartitions(overrides.get(this.#listName) ?? '', this.#options.node),
    );
    return isListed(index);
  }
}
