import type { Micros } from '../../base/ids.ts';
import { msToMicros } from '../../base/time.ts';
import type { Host } from '../../host/host.ts';
import type { Address } from '../../host/network.ts';
import type { RandomStream } from '../../host/random.ts';
import type { Backoff } from './backoff.ts';
import { clientRules, type ProtocolRules } from './rules.ts';

/** Durations in milliseconds, under Kafka's names; defaults are Kafka's. */
export interface ClientOptions {
  readonly host: Host;
  readonly clientId: string;
  /** Bootstrap brokers. */
  readonly bootstrap: readonly Address[];
  readonly requestTimeoutMs?: number;
  readonly connectTimeoutMs?: number;
  readonly metadataMaxAgeMs?: number;
  /**
   * Timeout of a Metadata request. It is short so that an unresponsive broker is skipped quickly.
   */
  readonly metadataTimeoutMs?: number;
  readonly retryBackoffMs?: number;
  readonly retryBackoffMaxMs?: number;
  readonly reconnectBackoffMs?: number;
  readonly reconnectBackoffMaxMs?: number;
  /** Metadata requests ask the broker to create missing topics. Default: false. */
  readonly allowAutoTopicCreation?: boolean;
  readonly rules?: ProtocolRules;
  /** Use API versions this many below the newest, as an older client would. */
  readonly versionsBack?: number;
}

/** The options with defaults filled in, shared by all parts of one client. */
export interface ClientSettings {
  readonly host: Host;
  readonly clientId: string;
  readonly bootstrap: readonly Address[];
  readonly random: RandomStream;
  readonly rules: ProtocolRules;
  readonly versionsBack: number;
  readonly allowAutoTopicCreation: boolean;
  readonly requestTimeoutUs: Micros;
  readonly connectTimeoutUs: Micros;
  readonly metadataMaxAgeUs: Micros;
  readonly metadataTimeoutUs: Micros;
  readonly retryBackoff: Backoff;
  readonly reconnectBackoff: Backoff;
}

export function resolveSettings(options: ClientOptions): ClientSettings {
  return {
    host: options.host,
    clientId: options.clientId,
    bootstrap: options.bootstrap,
    random: options.host.random.stream(`client/${options.clientId}`),
    rules: options.rules ?? clientRules,
    versionsBack: options.versionsBack ?? 0,
    allowAutoTopicCreation: options.allowAutoTopicCreation ?? false,
    requestTimeoutUs: msToMicros(options.requestTimeoutMs ?? 30_000),
    connectTimeoutUs: msToMicros(options.connectTimeoutMs ?? 10_000),
    metadataMaxAgeUs: msToMicros(options.metadataMaxAgeMs ?? 300_000),
    metadataTimeoutUs: msToMicros(options.metadataTimeoutMs ?? 5000),
    retryBackoff: {
      initialUs: msToMicros(options.retryBackoffMs ?? 100),
      maxUs: msToMicros(options.retryBackoffMaxMs ?? 1000),
    },
    reconnectBackoff: {
      initialUs: msToMicros(options.reconnectBackoffMs ?? 50),
      maxUs: msToMicros(options.reconnectBackoffMaxMs ?? 1000),
    },
  };
}
