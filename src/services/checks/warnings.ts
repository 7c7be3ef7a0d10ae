/**
 * Anomalies of a service that fail no trial. Each has a named rule, and the result counts its
 * cases. `allowed`: the settings never promised otherwise. `excused`: something that had already
 * happened explains it. `warning`: worth a look.
 */

import type { Excuse } from '../../harness/check/excuse.ts';

export interface Warning {
  readonly rule: string;
  readonly kind: 'allowed' | 'excused' | 'warning';
  /** The entry of `machines`, or the flow, that it is about. */
  readonly subject: string;
  /** What tells cases of one rule apart, such as a setting or a topic; often empty. */
  readonly detail: string;
  readonly count: number;
  /** The first case, in one sentence. */
  readonly message: string;
}

const kinds = {
  'lost-by-setting': 'warning',
  'relaxed-for-machine': 'allowed',
  'lost-at-most-once': 'allowed',
  'duplicate-at-least-once': 'allowed',
  'recounted-at-least-once': 'allowed',
  'dead-lettered': 'allowed',
  'still-retrying': 'allowed',
  'write-expired': 'allowed',
  'shared-output': 'allowed',
  'request-not-accepted': 'allowed',
  'not-reached': 'allowed',
  'before-first-start': 'allowed',
  'skipped-by-seek': 'allowed',
  'skipped-unacknowledged': 'allowed',
  'skipped-beside-expected': 'warning',
  'statement-failed': 'warning',
  'no-fault-point': 'warning',
  'protocol-not-read': 'warning',
  'writes-not-lost': 'warning',
  'loss-not-read': 'warning',
  'timer-pending': 'warning',
  'refused-call': 'warning',
  'loss-not-checked': 'warning',
  'service-not-checked': 'warning',
  'outside-flows': 'warning',
  'writer-unknown': 'warning',
  'shared-group': 'warning',
  'delivery-limit-reached': 'warning',
  'record-rejected': 'warning',
  'unexplained-exit': 'warning',
  'error-at-shutdown': 'warning',
  'uncommitted-offsets': 'warning',
  'setting-without-effect': 'warning',
  'setting-added': 'warning',
  'rejected-by-broker': 'warning',
  'unused-dependency': 'warning',
  'not-isolated': 'warning',
  'blocking-transaction-ended': 'warning',
  'responses-not-used': 'warning',
  'server-not-deterministic': 'warning',
  'unknown-topic': 'warning',
  'load-not-sent': 'warning',
  'not-recovered': 'warning',
  'calls-not-recorded': 'warning',
  'story-failed': 'warning',
  'no-source-line': 'warning',
  'key-in-several-partitions': 'warning',
} as const satisfies Record<string, Warning['kind']>;

export type WarningRule = keyof typeof kinds;

export const warningRules: readonly string[] = Object.keys(kinds);

export class Warnings {
  readonly #cases = new Map<string, Warning>();

  /** Cases with the same rule, subject and `detail` are counted together. */
  add(why: WarningRule | Excuse, subject: string, message: string, count = 1, detail = ''): void {
    const rule = typeof why === 'string' ? why : why.name;
    const key = JSON.stringify([rule, subject, detail]);
    const first = this.#cases.get(key) ?? {
      rule,
      kind: typeof why === 'string' ? kinds[why] : 'excused',
      subject,
      detail,
      count: 0,
      message,
    };
    this.#cases.set(key, { ...first, count: first.count + count });
  }

  get all(): Warning[] {
    return [...this.#cases.values()];
  }
}
