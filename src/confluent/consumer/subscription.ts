/**
 * The topics that a consumer subscribes to. A name that starts with `^` is a pattern. With the
 * classic protocol, a member joins only with the topics that exist.
 */
import type { Micros } from '../../base/ids.ts';
import { msToMicros } from '../../base/time.ts';
import type { TopicSelection } from '../../kafka/client/group/member/membership.ts';
import { errorCode, isRetriable } from '../../kafka/protocol/errors.ts';
import type { Session } from '../connection/session.ts';

const isPattern = (name: string): boolean => name.startsWith('^');
const autoCreationUs = msToMicros(1000);

export class Subscription {
  readonly names: readonly string[];
  readonly #session: Session;
  readonly #patterns: readonly RegExp[];
  readonly #onError: (code: number) => void;
  /** By name, the last error that was reported. */
  readonly #reported = new Map<string, number>();
  /** Only a periodic refresh shows librdkafka's group that a topic has gone. */
  #refreshAtUs: Micros = 0;

  /** Null if a name is empty or repeated, or a pattern is invalid. */
  static of(session: Session, names: string[], onError: (code: number) => void) {
    if (names.length === 0 || names.includes('') || new Set(names).size < names.length) return null;
    try {
      const patterns = names.filter(isPattern).map((name) => new RegExp(name));
      return new Subscription(session, names.toSorted(), patterns, onError);
    } catch (error) {
      if (error instanceof SyntaxError) return null;
      throw error;
    }
  }

  private constructor(
    session: Session,
    names: readonly string[],
    patterns: readonly RegExp[],
    onError: (code: number) => void,
  ) {
    this.#session = session;
    this.names = names;
    this.#patterns = patterns;
    this.#onError = onError;
    for (const name of names) if (!isPattern(name)) session.use(name);
    const isClassic = session.settings.global.values['group.protocol'] === 'classic';
    // The new protocol assigns topics by id, and any of them may match a pattern.
    if (patterns.length > 0 || !isClassic) session.parts.updater.wantAllTopics();
  }

  /** What to join with. Null if there is nothing, and undefined until the metadata is there. */
  selection(): TopicSelection | null | undefined {
    const { parts, settings } = this.#session;
    const { cache } = parts;
    const named = this.names.filter((name) => !isPattern(name));
    if (settings.global.values['group.protocol'] === 'consumer') {
      const pattern = this.names.filter(isPattern).map((one) => `(${one})`);
      return { topics: named, pattern: pattern.join('|') || null };
    }
    const isUnknown = (name: string): boolean => !cache.topic(name) && !cache.topicError(name);
    if (named.some(isUnknown)) return undefined;
    if (this.#patterns.length > 0 && cache.allTopics === null) return undefined;
    const nowUs = this.#session.bridge.host.clock.monotonicUs();
    const isRefresh = nowUs >= this.#refreshAtUs;
    if (isRefresh) this.#refreshAtUs = nowUs + parts.settings.metadataMaxAgeUs;
    for (const name of named) {
      const code = cache.topicError(name);
      if (code === errorCode.invalidTopicException)
        this.#note(name, errorCode.unknownTopicOrPartition);
      else if (code === 0 || isRefresh || !cache.topic(name)) this.#note(name, code);
      else parts.updater.request();
    }
    const matched = this.#patterns.flatMap((pattern) => {
      const found = cache.allTopics!.filter((name) => pattern.test(name));
      this.#note(pattern.source, found.length > 0 ? 0 : errorCode.unknownTopicOrPartition);
      return found;
    });
    const topics = [...new Set([...named.filter((name) => cache.topic(name)), ...matched])];
    return topics.length === 0 ? null : { topics, pattern: null };
  }

  #note(name: string, code: number): void {
    const { parts, bridge } = this.#session;
    const isMissing = code === errorCode.unknownTopicOrPartition;
    // A broker whose metadata lags can deny a topic that exists.
    if (code !== 0 && (parts.cache.topic(name) || (isRetriable(code) && !isMissing)))
      parts.updater.request();
    if (code === (this.#reported.get(name) ?? 0) || (isRetriable(code) && !isMissing)) return;
    this.#reported.set(name, code);
    if (code !== 0) this.#onError(code);
    if (isMissing && parts.settings.allowAutoTopicCreation)
      bridge.host.timers.after(autoCreationUs, () => parts.updater.request());
  }
}
