/** The settings of each topic as the metadata log has them now. */
import type { Offset } from '../../base/ids.ts';
import type { TopicSettings } from '../../kafka/config.ts';
import type { Handlers } from './seen.ts';

const uncleanElection = 'unclean.leader.election.enable';

export class CommittedSettings {
  readonly #defaults: TopicSettings;
  /** By topic; null for the cluster's defaults. */
  readonly #values = new Map<string | null, Map<string, string>>();
  #offset: Offset = -1;
  /** False in most trials, which saves a look-up for each exercised property. */
  wasUncleanEverAllowed: boolean;

  /** `defaults`: those in the nodes' own configuration. */
  constructor(defaults: TopicSettings) {
    this.#defaults = defaults;
    this.wasUncleanEverAllowed = defaults.uncleanLeaderElectionEnable;
  }

  readonly on: Handlers = {
    'setting-committed': ({ observation: { offset, topic, name, value } }) => {
      if (offset <= this.#offset) return;
      this.#offset = offset;
      const values = this.#values.get(topic) ?? new Map<string, string>();
      this.#values.set(topic, values);
      if (value === null) values.delete(name);
      else values.set(name, value.trim().toLowerCase());
      this.wasUncleanEverAllowed ||= values.get(uncleanElection) === 'true';
    },
    'topic-committed': ({ observation: { offset, topic, deleted } }) => {
      if (!deleted || offset <= this.#offset) return;
      this.#offset = offset;
      this.#values.delete(topic);
    },
  };

  allowsUncleanElection(topic: string): boolean {
    const value = this.#valueOf(topic, uncleanElection);
    return value === undefined ? this.#defaults.uncleanLeaderElectionEnable : value === 'true';
  }

  minInsyncReplicas(topic: string): number {
    return Number(this.#valueOf(topic, 'min.insync.replicas') ?? this.#defaults.minInsyncReplicas);
  }

  #valueOf(topic: string, name: string): string | undefined {
    return this.#values.get(topic)?.get(name) ?? this.#values.get(null)?.get(name);
  }
}
