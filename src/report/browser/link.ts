/**
 * A link to a moment: `#t=7.034912&r=20311`, seconds and the record's place among all; or `&n=1830`,
 * its place in the trace, as whoever wrote the page knows it.
 */
export interface LinkedMoment {
  readonly atUs: number;
  /** −1 where it is not said. */
  readonly place: number;
  readonly inTrace: number;
}

/** Null where the address names none. */
export function momentOfLink(): LinkedMoment | null {
  const parts = new URLSearchParams(location.hash.slice(1));
  const seconds = Number(parts.get('t') ?? Number.NaN);
  if (!Number.isFinite(seconds)) return null;
  const [place, inTrace] = ['r', 'n'].map((name) => Number(parts.get(name) ?? -1));
  return { atUs: Math.round(seconds * 1_000_000), place: place!, inTrace: inTrace! };
}

export function linkTo(atUs: number, place: number): void {
  history.replaceState(null, '', `#t=${(atUs / 1_000_000).toFixed(6)}&r=${place}`);
}
