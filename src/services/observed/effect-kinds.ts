/** The kinds of external effects of a process. A fault can be injected at each kind. */

export const requests = [
  'produce',
  'offset-commit',
  'transaction',
  'sql',
  'sql-commit',
  'redis',
  'http',
  'request',
] as const;
/** The requests that can store a record or pass it on. */
export const writes = ['produce', 'sql', 'sql-commit', 'redis', 'http', 'request'] as const;
export const fallible = [...requests, 'file-write', 'file-sync'] as const;
export const effects = [...fallible, 'http-response'] as const;

/** A fetch is not a fault point, because no line of a service causes it. It can only be delayed. */
export type EffectKind = (typeof effects)[number] | 'fetch';

export interface Effect {
  readonly effect: EffectKind;
  /**
   * Tells the effects of one line apart: `Produce payments`, `INSERT outbox`, `POST bank/charges`.
   */
  readonly operation: string;
}

export const onlyReads = ({ operation }: Effect): boolean =>
  /^(SELECT|[HM]?GET(ALL)?|H?EXISTS|SISMEMBER|SMEMBERS|LRANGE|HEAD)\b/.test(operation) ||
  /^(find|getMore|aggregate|count|distinct)\b/.test(operation);
