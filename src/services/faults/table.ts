/** The table that the first seeds cover: which faults apply to an effect, and in which seed. */

import { type Effect, onlyReads } from '../observed/effect-kinds.ts';
import { isLeftOut, type PartName } from './parts.ts';
import { appliesTo, type EffectAction, isHang, isPair } from './point.ts';

/** By action, the part of the mix that `without` names to leave it out. A pair has several. */
const parts = {
  'crash-after': 'crashes',
  'crash-before': 'crashes',
  'power-loss': 'power-losses',
  'retriable-error': 'errors',
  'lost-response': 'errors',
  'repeated-error': 'errors',
  'error-after': 'errors',
  'failed-retries': 'errors',
  'final-error': 'errors',
  cut: 'errors',
  delay: 'delays',
  'late-request': 'delays',
  pause: 'pauses',
  sigterm: 'deploys',
  'crash-during-delay': ['pairs', 'crashes', 'delays'],
  'crash-during-errors': ['pairs', 'crashes', 'errors'],
  'sigterm-during-delay': ['pairs', 'deploys', 'delays'],
  'sigterm-during-errors': ['pairs', 'deploys', 'errors'],
  'rebalance-during-delay': ['pairs', 'deploys', 'scaling', 'delays'],
  'rebalance-during-errors': ['pairs', 'deploys', 'scaling', 'errors'],
  'crash-twice': ['pairs', 'crashes'],
  'no-response': 'hangs',
  'silent-connection': 'silent-connections',
} as const satisfies Partial<Record<EffectAction, PartName | readonly PartName[]>>;

export type TableAction = keyof typeof parts;

export const partsOf = (action: EffectAction): PartName[] =>
  [parts[action as TableAction] ?? []].flat();

export const tableActions = (without: readonly string[] = []): TableAction[] =>
  (Object.keys(parts) as TableAction[]).filter(
    (action) => !partsOf(action).some((part) => isLeftOut(part, without)),
  );

/** To stop a process at a read is to stop it before its next write. A read has no outcome. */
export const isInTable = (action: EffectAction, effect: Effect): boolean =>
  appliesTo(action, effect.effect) &&
  !(onlyReads(effect) && /^(crash|sigterm|pause|error-after|failed-retries|final)/.test(action)) &&
  !(onlyReads(effect) && isPair(action)) &&
  // It writes no record, and librdkafka retries it for ever.
  !(action === 'final-error' && effect.operation === 'InitProducerId') &&
  // A full disk fails no rename and no removal.
  !(/-errors?$/.test(action) && effect.effect === 'file-write' && effect.operation !== 'write');

/** Pairs and hangs aim at the work of a service, and not at its start-up or shutdown. */
export const needsWork = (action: EffectAction): boolean => isPair(action) || isHang(action);

/** `once`: it restarts the service to reach the effects of start-up and shutdown too. */
export type Round =
  | {
      readonly actions: readonly TableAction[];
      readonly once: boolean;
      readonly samplesStartUp?: boolean;
    }
  /** A seed of full size. It uses these parts of the mix, or its own choice if there are none. */
  | { readonly parts: readonly PartName[] };

/** Seeds 1 to 10, the likeliest bugs first. A repeated action takes the next of its errors. */
export const rounds: readonly Round[] = [
  { actions: ['crash-after'], once: false },
  {
    actions: [
      'retriable-error',
      'lost-response',
      'retriable-error',
      'error-after',
      'no-response',
      'silent-connection',
    ],
    once: true,
  },
  {
    actions: [
      'crash-before',
      'sigterm',
      'power-loss',
      'sigterm-during-errors',
      'sigterm-during-delay',
      'crash-twice',
    ],
    once: false,
  },
  { actions: ['repeated-error', 'cut', 'failed-retries'], once: true },
  { parts: ['broker-outages', 'bursts'] },
  { actions: ['late-request', 'delay', 'final-error'], once: true },
  // The pause is first, because the redelivery after it would repair what another action has lost.
  { actions: ['pause', 'rebalance-during-errors', 'rebalance-during-delay'], once: true },
  {
    parts: [
      'dependency-outages',
      'power-losses',
      'late-start',
      'bursts',
      'deploys',
      'delays',
      'added-partitions',
    ],
  },
  {
    actions: [
      'crash-after',
      'crash-before',
      'sigterm',
      'power-loss',
      'crash-during-delay',
      'crash-during-errors',
    ],
    once: true,
  },
  { parts: ['scaling', 'crashes', 'pauses', 'cache-losses', 'bad-records', 'cluster-outages'] },
];
