/** The columns of the matrix. */
import {
  afterLag,
  lastInSync,
  leader,
  longOutage,
  ofConsumer,
  ofCoordinator,
  ofOneBroker,
  ofRack,
  power,
  type Situation,
} from './situations.ts';

export interface AuditedFault {
  readonly id: string;
  readonly title: string;
  /** Without `--require`, no write may be lost under it. */
  readonly isOfOneBroker?: true;
  readonly situations: readonly Situation[];
}

export const auditedFaults: readonly AuditedFault[] = [
  {
    id: 'broker-crash',
    title: 'broker crash',
    isOfOneBroker: true,
    situations: [...ofOneBroker({ kind: 'crash' }), lastInSync],
  },
  {
    id: 'isolated-leader',
    title: 'isolated leader',
    isOfOneBroker: true,
    situations: [
      ...ofOneBroker({ kind: 'isolate', from: 'nodes' }),
      longOutage({ kind: 'isolate', from: 'everybody' }, leader, "the leader's whole network"),
    ],
  },
  {
    id: 'power-loss-broker',
    title: 'power loss of one broker',
    isOfOneBroker: true,
    situations: ofOneBroker(power),
  },
  { id: 'power-loss-rack', title: 'power loss of a rack', situations: ofRack },
  {
    id: 'power-loss-all',
    title: 'power loss of all',
    situations: [
      {
        ...ofCoordinator(power, 'all nodes', 'every machine'),
        subjects: ['records', 'offsets', 'processing'],
      },
      // No configuration is available while every machine is off.
      { ...longOutage(power, 'all nodes', 'every machine'), subjects: ['records', 'processing'] },
      afterLag(power, 'all nodes', 'every machine'),
    ],
  },
  {
    id: 'lost-disk',
    title: 'lost disk',
    isOfOneBroker: true,
    situations: ofOneBroker({ kind: 'wipe' }),
  },
  {
    id: 'consumer-crash',
    title: 'consumer crash',
    situations: [
      ofConsumer({ kind: 'crash' }, 'a consumer crashes after a commit and restarts', false),
      ofConsumer({ kind: 'crash' }, 'a consumer crashes after a commit and stays away', true),
    ],
  },
  {
    id: 'consumer-pause',
    title: 'consumer pause',
    situations: [
      ofConsumer({ kind: 'pause' }, 'a consumer is paused for longer than its session', true),
      ofConsumer({ kind: 'pause' }, 'a consumer is paused briefly', false),
    ],
  },
];
