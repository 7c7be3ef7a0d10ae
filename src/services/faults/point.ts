/** A fault point is a line of a service together with one effect that it has on the outside. */

import * as z from 'zod';
import { type EffectKind, effects, fallible, requests, writes } from '../observed/effect-kinds.ts';

/** It has no line number, so a plan survives edits elsewhere in the file. */
export const pointSchema = z.strictObject({
  effect: z.enum(effects),
  operation: z.string().max(300),
  /** Relative to the folder of the service's entry. Empty if no line of the service is known. */
  file: z.string().max(1_000).default(''),
  /** The text of the line, trimmed. */
  code: z.string().max(200).default(''),
  /** Which of the file's lines with that text, from 1. */
  occurrence: z.int().min(1).default(1),
});

export type Point = z.output<typeof pointSchema>;

export const keyOfPoint = ({ effect, operation, file, code, occurrence }: Point): string =>
  JSON.stringify([file, code, occurrence, effect, operation]);

/** A point that a trial reached. */
export interface ReachedPoint {
  readonly service: string;
  readonly point: Point;
  /** The file as reports name it, and the line; null if the line is unknown. */
  readonly source: { readonly path: string; readonly line: number } | null;
  /** The machines that its requests went to. */
  readonly servers: string[];
  /** Counted from the start of chaos, or from the trial's last fault at a point. */
  hits: number;
  /** When the first and the last of those hits were, since chaos began. */
  firstMs: number;
  lastMs: number;
}

interface ActionInfo {
  readonly description: string;
  readonly on: readonly EffectKind[];
  /** The default of `forMs`. The session timeout is that of the process's consumer group. */
  forMs(sessionMs: number, effect?: EffectKind): number;
}

const briefly = (): number => 500;

/** In the order in which `explore` tries them: the cheap ones first. */
export const actions = {
  'crash-after': {
    description:
      'The process is killed when the effect has happened, before it learns of it. At a file sync, the machine loses power.',
    on: effects,
    forMs: briefly,
  },
  'lost-response': {
    description: 'The request is handled, and the connection is reset before the response.',
    on: [...requests, 'http-response'],
    forMs: briefly,
  },
  'fatal-error': {
    description:
      'The effect does not happen, and fails with an error that clients do not retry: an authorization error, a full disk, OOM, or status 500.',
    on: fallible,
    forMs: briefly,
  },
  'crash-before': {
    description:
      'The process is killed just before the effect. At a file sync, the machine loses power.',
    on: effects,
    forMs: briefly,
  },
  sigterm: {
    description:
      'The process gets SIGTERM, and the request leaves 100 ms later. A response leaves at once.',
    on: [...requests, 'http-response'],
    forMs: () => 100,
  },
  'retriable-error': {
    description:
      'The request is not handled, and fails with NOT_ENOUGH_REPLICAS, NOT_COORDINATOR, a serialization failure, LOADING, or status 503.',
    on: requests,
    forMs: briefly,
  },
  pause: {
    description:
      'The process freezes just before the request, for 5 s longer than its session timeout.',
    on: requests,
    forMs: (sessionMs) => sessionMs + 5_000,
  },
  rebalance: {
    description:
      'Another instance is restarted, or else the next heartbeat fails. The response is held for half of the session timeout.',
    on: requests,
    forMs: (sessionMs) => sessionMs / 2,
  },
  'repeated-error': {
    description:
      'Every request at the point gets the retriable error for 15 s, which exhausts most retries.',
    on: requests,
    forMs: () => 15_000,
  },
  delay: {
    description:
      'The request is handled, and the response is held for 35 s, beyond the usual timeouts.',
    on: [...requests, 'fetch'],
    forMs: () => 35_000,
  },
} satisfies Record<string, ActionInfo>;

export type Action = keyof typeof actions;

export const actionNames = Object.keys(actions) as [Action, ...Action[]];

/** Longer than the usual interval of automatic commits. */
const usualHoldMs = 6_000;

const pair = (description: string, holdMs = usualHoldMs): ActionInfo => ({
  description,
  on: writes,
  forMs: () => holdMs,
});

/** A file write cannot be delayed while its process goes on, but it can fail. */
const withFiles = (info: ActionInfo): ActionInfo => ({ ...info, on: [...info.on, 'file-write'] });

/** The actions of `at-effect`. */
export const effectActions = {
  ...actions,
  cut: {
    description: 'For 500 ms, the connection is reset before each such request is sent.',
    on: requests,
    forMs: briefly,
  },
  'error-after': {
    description:
      'The request is handled, and fails with status 504 or a writeConcernError. Without such an error, the response is lost.',
    on: ['http', 'request'],
    forMs: briefly,
  },
  'failed-retries': {
    description:
      "The request is handled, its response is lost, and the client library's retries fail: for 25 s with Kafka, and otherwise for 2 s.",
    on: ['produce', 'transaction', 'redis', 'request'],
    forMs: (_, effect) => (effect === 'produce' || effect === 'transaction' ? 25_000 : 2_000),
  },
  'final-error': {
    description:
      'The request and its retries fail until the library gives up, for up to 330 s. A file write fails with ENOSPC.',
    on: ['produce', 'transaction', 'http', 'file-write'],
    // librdkafka has the longest default, with 300 s.
    forMs: (_, effect) => (effect === 'file-write' ? 1 : 330_000),
  },
  'power-loss': {
    description:
      'The machine loses power just before a file write, so unsynced writes can be lost.',
    on: ['file-write'],
    forMs: briefly,
  },
  'late-request': {
    description: 'The request is held for 500 ms, so that those of other connections overtake it.',
    on: requests,
    forMs: briefly,
  },
  'crash-during-delay': pair('The process is killed while the write is held.'),
  // A service may put the record aside in memory only when its retries have run out.
  'crash-during-errors': withFiles(
    pair('The process is killed while the write keeps failing.', 25_000),
  ),
  'sigterm-during-delay': pair('The process gets SIGTERM while the write is held.'),
  'sigterm-during-errors': withFiles(
    pair('The process gets SIGTERM while the write keeps failing.'),
  ),
  'rebalance-during-delay': pair('The group rebalances while the write is held.'),
  'rebalance-during-errors': withFiles(pair('The group rebalances while the write keeps failing.')),
  'crash-twice': {
    description: 'The process is killed before the write, and so is the next one on its machine.',
    on: writes,
    forMs: (sessionMs) => sessionMs + 30_000,
  },
  'no-response': {
    description: 'An HTTP request is never handled, and its connection stays open.',
    on: ['http'],
    forMs: briefly,
  },
  'silent-connection': {
    description: 'The same as `no-response`, for a request to a database or a cache.',
    on: ['sql', 'sql-commit', 'redis', 'request'],
    forMs: briefly,
  },
} satisfies Record<string, ActionInfo>;

export type EffectAction = keyof typeof effectActions;

export const appliesTo = (action: EffectAction, effect: EffectKind): boolean =>
  (effectActions[action] as ActionInfo).on.includes(effect);

/** The action holds a write open, and injects a second fault meanwhile. */
export const holdsWrite = (action: string): boolean => action.includes('-during-');

export const isPair = (action: string): boolean => holdsWrite(action) || action === 'crash-twice';

/** The action does not heal. It lasts until the process gives up on the connection. */
export const isHang = (action: string): boolean =>
  action === 'no-response' || action === 'silent-connection';

export const pointFaultFields = {
  point: pointSchema,
  action: z.enum(actionNames),
  /** It acts at this visit of the point, counted over all target machines. */
  hit: z.int().min(1).max(1_000_000).default(1),
  /** Visits count only once the previous `at-point` fault has acted. */
  follows: z.enum(['anywhere', 'on-its-machine']).optional(),
  /** How long the action lasts. The default depends on the action. */
  forMs: z.int().min(1).max(3_600_000).optional(),
};

export type PointFault = z.output<z.ZodObject<typeof pointFaultFields>>;
