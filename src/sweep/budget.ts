import { UsageError } from './exit.ts';

/** The longest delay that a timer accepts. */
export const longestDelayMs = 2_147_483_647;

/** `10m`, `90s` or `500t`: a time or a number of trials. */
export interface Budget {
  readonly trials: number;
  readonly wallMs: number;
}

export function parseBudget(text: string): Budget {
  const [, digits, unit] = /^(\d{1,6})([tsmh])$/.exec(text) ?? [];
  const amount = Number(digits);
  if (unit === undefined || amount < 1)
    throw new UsageError(`--budget: "${text}" is not a budget: use 10m, 90s, 2h or 500t (trials)`);
  if (unit === 't') return { trials: amount, wallMs: Number.POSITIVE_INFINITY };
  const ms = { s: 1_000, m: 60_000, h: 3_600_000 }[unit]!;
  return { trials: Number.POSITIVE_INFINITY, wallMs: amount * ms };
}
