/** What only later releases of Apache Kafka have, and which scenarios need it. */

import { groupsOf } from '../../kafka-suite/config/group.ts';
import { isBefore } from '../scenario/apache-versions.ts';
import type { Scenario } from '../scenario/scenario.ts';

interface Feature {
  /** Completes the message "it needs …". */
  readonly name: string;
  readonly since: string;
  isNeededBy(scenario: Scenario): boolean;
}

/** An upgrade brings the features of its second release, once it is finalized. */
const getsNewFeatures = ({ apache }: Scenario): boolean => apache?.upgrade === 'finalize';

const features = {
  'consumer-groups': {
    name: 'the consumer group protocol (KIP-848)',
    since: '4.0',
    isNeededBy(scenario) {
      const { workload, activities, apache } = scenario;
      // Kafka 3 has an early version, which this setting enables.
      if (apache?.settings?.['group.coordinator.rebalance.protocols']) return false;
      const all = [...groupsOf(workload), ...activities.script];
      const isUsed = all.some((one) => 'protocol' in one && one.protocol === 'consumer');
      return isUsed && !getsNewFeatures(scenario);
    },
  },
  'transaction-version': {
    name: 'the feature transaction.version (KIP-890)',
    since: '4.0',
    isNeededBy: (scenario) =>
      scenario.activities.script.some(({ kind }) => kind === 'set-transaction-version') &&
      !getsNewFeatures(scenario),
  },
  'share-groups': {
    name: 'share groups (KIP-932)',
    since: '4.2',
    isNeededBy: ({ workload }) => workload.shareGroups !== undefined,
  },
  'share-limits': {
    name: 'limits for a single share group (KIP-1240)',
    since: '4.3',
    isNeededBy: ({ workload: { shareGroups = [] } }) =>
      shareGroups.some((one) => (one.deliveryCountLimit ?? one.maxRecordLocks) !== undefined),
  },
} satisfies Record<string, Feature>;

export const hasFeature = (version: string, name: keyof typeof features): boolean =>
  !isBefore(version, features[name].since);

/** The first feature that the scenario needs and the release lacks. */
export const lackedFeature = (scenario: Scenario, version: string): Feature | undefined =>
  Object.values<Feature>(features).find(
    (one) => isBefore(version, one.since) && one.isNeededBy(scenario),
  );
