/**
 * The situations in which an audit injects a fault. Most losses need an unlucky moment: a write in
 * flight, or followers that have fallen out of the ISR.
 */
import type { RandomStream } from '../host/random.ts';
import { nodeSettings } from '../kafka-suite/config/settings.ts';
import type { FaultInput } from '../trial/faults/registry.ts';
import { failoverBoundMs, type Subject } from './guarantees.ts';
import { groupName, type Model, topicName } from './settings/model.ts';

export interface Situation {
  readonly description: string;
  /** What a trial in this situation is evidence for. */
  readonly subjects: readonly Subject[];
  /** The first fault is the column's own. The others prepare or follow it. */
  script(model: Model, random: RandomStream): FaultInput[];
  /** Default: it applies to every configuration. */
  appliesTo?(model: Model): boolean;
  /** The fault that has this situation too. Both then have the same trials, which run once. */
  readonly sameAs?: string;
}

const partition = `${topicName}-0`;
export const leader = `leader of ${partition}`;
const coordinator = `coordinator of ${groupName}`;
const marginMs = 4_000;

type Kind = { readonly kind: string; readonly from?: string };
const fault = (kind: Kind, fields: object): FaultInput => ({ ...kind, ...fields }) as FaultInput;

const settingsOf = ({ configuration }: Model) => nodeSettings(configuration.cluster.settings);
const fencedAfterMs = (model: Model): number => settingsOf(model).brokerSessionTimeoutMs + marginMs;

/** After the append, and before the followers have confirmed it. */
const duringWrite = (random: RandomStream) => ({
  atMs: random.int(2_000),
  when: { event: 'appended', of: partition, afterMs: 1 + random.int(3) },
});

const afterCommit = (random: RandomStream) => ({
  atMs: random.int(1_000),
  when: { event: 'offset-commit-response', afterMs: 5 + random.int(30) },
});

export const longOutage = (kind: Kind, target: string, who: string): Situation => ({
  description: `${who} fails during a write and stays away`,
  subjects: ['records', 'processing', 'availability'],
  script: (model, random) => [
    fault(kind, { ...duringWrite(random), target, durationMs: failoverBoundMs(model) + marginMs }),
  ],
});

const quickReturn = (kind: Kind): Situation => ({
  description: 'the leader fails during a write and returns at once',
  subjects: ['records', 'processing'],
  script: (_, random) => [
    fault(kind, { ...duringWrite(random), target: leader, durationMs: 200 + random.int(2_000) }),
  ],
});

/** A new leader rejects writes until it has learned of its election. */
const rejectedRetry = (kind: Kind): Situation => ({
  description: 'the leader fails during a write, and the next leader rejects its first request',
  subjects: ['records', 'processing'],
  script(model, random) {
    const start = duringWrite(random);
    const when = { event: 'leader-elected', of: partition };
    const rejection = { atMs: start.atMs, when, target: leader, durationMs: 1_000, waitMs: 60_000 };
    return [
      fault(kind, { ...start, target: leader, durationMs: fencedAfterMs(model) }),
      fault({ kind: 'partition-error' }, rejection),
    ];
  },
});

export const ofCoordinator = (kind: Kind, target: string, who: string): Situation => ({
  description: `${who} fails just after an offset commit`,
  subjects: ['offsets', 'processing'],
  script: (model, random) => [
    fault(kind, { ...afterCommit(random), target, durationMs: fencedAfterMs(model) }),
  ],
});

/** A leader checks for lagging followers every half `replica.lag.time.max.ms`. */
export const afterLag = (
  kind: Kind,
  target: string,
  who: string,
  of: 'records' | 'offsets' = 'records',
): Situation => ({
  description: `${who} fails after the followers have left the ISR`,
  subjects: [of, 'processing'],
  script(model, random) {
    const { commitEveryMs } = model.configuration.workload.groups![0]!;
    const aloneMs = 2_000 + random.int(1_000) + (of === 'offsets' ? commitEveryMs : 0);
    const atMs = Math.ceil(1.5 * settingsOf(model).replicaLagTimeMaxMs) + aloneMs;
    const lag = {
      atMs: 0,
      target: of === 'offsets' ? coordinator : leader,
      durationMs: atMs + 100,
    };
    return [
      fault(kind, { atMs, target, durationMs: fencedAfterMs(model) }),
      fault({ kind: 'isolate', from: 'brokers' }, lag),
    ];
  },
});

/** Only an unclean election can restore service before the in-sync replicas return. */
export const lastInSync: Situation = {
  description: 'the in-sync replicas crash one after another while a follower is behind',
  subjects: ['records', 'processing'],
  script(model, random) {
    const successors = Math.max(0, model.configuration.topics[0]!.replicationFactor - 2);
    const atMs = 3_000 + random.int(1_000);
    const crashes = Array.from({ length: successors + 1 }, (_, nth) =>
      fault(
        { kind: 'crash' },
        {
          ...{ atMs, target: leader, durationMs: (successors + 1 - nth) * fencedAfterMs(model) },
          ...(nth > 0 && { when: { event: 'leader-elected', of: partition, nth } }),
        },
      ),
    );
    const behind = { atMs: 0, target: `a follower of ${partition}`, durationMs: atMs + 500 };
    return [...crashes, fault({ kind: 'restart' }, behind)];
  },
};

export const ofOneBroker = (kind: Kind): Situation[] => [
  longOutage(kind, leader, 'the leader'),
  quickReturn(kind),
  rejectedRetry(kind),
  afterLag(kind, leader, 'the leader'),
  ofCoordinator(kind, coordinator, 'the group coordinator'),
  afterLag(kind, coordinator, 'the group coordinator', 'offsets'),
];

export const power = { kind: 'power-loss' };

/** Each of the first three racks in turn, because any of them may hold a leader. */
const ofRacks = (situationOf: (target: string) => Situation): Situation[] =>
  [0, 1, 2].map((index) => ({
    ...situationOf(''),
    script(model, random) {
      const { racks } = model.configuration.cluster;
      return situationOf(`rack ${racks[index % racks.length]}`).script(model, random);
    },
  }));

const ofSharedRacks: Situation[] = [
  ...ofRacks((rack) => ({
    ...longOutage(power, rack, 'a rack'),
    subjects: ['records', 'offsets', 'processing', 'availability'],
  })),
  ...ofRacks((rack) => afterLag(power, rack, 'a rack')),
  ...ofRacks((rack) => afterLag(power, rack, 'a rack', 'offsets')),
];

/** A rack that has one broker fails as that broker does. */
const hasOwnRacks = ({ configuration: { cluster } }: Model): boolean =>
  cluster.racks.length === cluster.brokers;

export const ofRack: Situation[] = [
  ...ofSharedRacks.map((one) => ({ ...one, appliesTo: (model: Model) => !hasOwnRacks(model) })),
  ...ofOneBroker(power).map((one) => ({
    ...one,
    appliesTo: hasOwnRacks,
    sameAs: 'power-loss-broker',
  })),
];

export const ofConsumer = (
  kind: Kind,
  description: string,
  outlastsSession: boolean,
): Situation => ({
  description,
  subjects: ['offsets', 'processing'],
  script(model, random) {
    const { protocol, sessionTimeoutMs } = model.configuration.workload.groups![0]!;
    const sessionMs =
      protocol === 'classic' ? sessionTimeoutMs : settingsOf(model).groupConsumerSessionTimeoutMs;
    const durationMs = outlastsSession ? sessionMs + 3 * marginMs : 500 + random.int(2_000);
    return [fault(kind, { ...afterCommit(random), target: 'trigger client', durationMs })];
  },
});
