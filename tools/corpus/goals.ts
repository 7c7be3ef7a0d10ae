/** What the stock corpus must reach, as features of a measurement. */
import { apis } from '../../src/kafka/protocol/apis.ts';
import { activityKindNames } from '../../src/kafka-suite/activities/registry.ts';
import { faultKindNames, kindOf } from '../../src/trial/faults/registry.ts';

/** What `swarm` cannot reach, by reason. Fault kinds with `notGenerated` give their own reason. */
export const exceptions: Readonly<Record<string, readonly string[]>> = {
  'a scenario has to opt in to it': ['kind throttle'],
  'swarm has no authentication': [
    'api SaslHandshake',
    'api SaslAuthenticate',
    'api DescribeUserScramCredentials',
    'api AlterUserScramCredentials',
  ],
  'swarm has no authorizer': ['api DescribeAcls', 'api CreateAcls', 'api DeleteAcls'],
  'swarm has no client quotas': ['api DescribeClientQuotas', 'api AlterClientQuotas'],
  'no activity or audit sends it': ['api ListConfigResources'],
};

const goalMarks = [
  'voter-added',
  'voter-removed',
  'snapshot-taken',
  'snapshot-fetched',
  'metadata-log-trimmed',
  'voter-change-overlaps',
  'voter-change-truncated',
  'stable-offset-not-available',
  'batch-waits-for-former-leader',
  'leave-completes-join',
  'subscription-changed-in-rebalance',
  'partitions-wait-for-heartbeat',
];
const generatedKinds = faultKindNames.filter((kind) => kindOf({ kind }).notGenerated === undefined);

export const goals: readonly string[] = [
  ...generatedKinds.map((kind) => `kind ${kind}`),
  ...activityKindNames.map((kind) => `activity ${kind}`),
  ...apis.map(({ name }) => `api ${name}`),
  ...goalMarks.map((mark) => `mark ${mark}`),
].filter((goal) => !Object.values(exceptions).flat().includes(goal));
