/** What a coordinator does about a request or at a time, and what it goes by. */
import type { ProducerId, WallMs } from '../../base/ids.ts';
import type { TransactionRules } from './rules.ts';
import type { Transaction } from './transaction.ts';

export interface Circumstances {
  readonly nowMs: WallMs;
  readonly rules: TransactionRules;
  /** One that nobody has; null: none was asked for yet. */
  readonly freshId: ProducerId | null;
}

/** A code, and whom the producer is from now on, where it is to be told. */
export interface TransactionAnswer {
  readonly errorCode: number;
  readonly producerId: ProducerId;
  readonly producerEpoch: number;
}

export type OnAnswer = (answer: TransactionAnswer) => void;

export type Decision =
  /** Nothing changes. */
  | { readonly kind: 'answer'; readonly answer: TransactionAnswer }
  /** This replaces what there is; the answer is due once it is committed. */
  | { readonly kind: 'write'; readonly next: Transaction; readonly answer: TransactionAnswer }
  /** Decide again with a fresh producer id. */
  | { readonly kind: 'needs-id' };

export type Decide = (current: Transaction | null, circumstances: Circumstances) => Decision;

export const refusal = (errorCode: number): TransactionAnswer => ({
  errorCode,
  producerId: -1,
  producerEpoch: -1,
});

export const answer = (errorCode: number): Decision => ({
  kind: 'answer',
  answer: refusal(errorCode),
});

export const write = (next: Transaction, told: TransactionAnswer): Decision => ({
  kind: 'write',
  next,
  answer: told,
});
