/**
 * Whether a producer can use a topic. As in librdkafka, a missing topic becomes an error only after
 * `topic.metadata.propagation.max.ms`, and a topic with an error is looked up again every second.
 */
import type { Micros } from '../../base/ids.ts';
import { msToMicros } from '../../base/time.ts';
import { WakeTimer } from '../../kafka/client/wake-timer.ts';
import { errorCode, isRetriable } from '../../kafka/protocol/errors.ts';
import type { Session } from '../connection/session.ts';

const scanUs = msToMicros(1000);

export class TopicStates {
  readonly #session: Session;
  readonly #scan: WakeTimer;
  readonly #firstUseUs = new Map<string, Micros>();
  /** A write was denied since the last scan. Metadata shows only the right to describe. */
  readonly #denied = new Set<string>();

  constructor(session: Session) {
    this.#session = session;
    this.#scan = new WakeTimer(session.bridge.host, () => {
      this.#denied.clear();
      session.parts.updater.request();
    });
  }

  use(topic: string): void {
    if (!this.#firstUseUs.has(topic)) this.#firstUseUs.set(topic, this.#nowUs());
    this.#session.use(topic);
  }

  deny(topic: string): void {
    this.#denied.add(topic);
    this.#scan.wakeAt(this.#nowUs() + scanUs);
  }

  /** The broker's error code, or 0 while the topic exists or may still appear. */
  errorOf(topic: string): number {
    if (this.#denied.has(topic)) return errorCode.topicAuthorizationFailed;
    const { parts, settings } = this.#session;
    const code = parts.cache.topicError(topic);
    if (code !== errorCode.unknownTopicOrPartition) return isRetriable(code) ? 0 : code;
    const graceUs = msToMicros(settings.global.values['topic.metadata.propagation.max.ms']);
    return this.#nowUs() < this.#firstUseUs.get(topic)! + graceUs ? 0 : code;
  }

  /** Returns the topics that have an error, and schedules their next look-up. */
  check(): string[] {
    const failed = [...this.#firstUseUs.keys()].filter((topic) => this.errorOf(topic) !== 0);
    if (failed.length > 0) this.#scan.wakeAt(this.#nowUs() + scanUs);
    return failed;
  }

  close(): void {
    this.#scan.close();
  }

  #nowUs(): Micros {
    return this.#session.bridge.host.clock.monotonicUs();
  }
}
