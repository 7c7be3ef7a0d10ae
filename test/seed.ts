/**
 * The seed of every randomized test. It is fixed, so that a commit either passes or fails.
 * `TEST_SEED=<integer>` selects another; the nightly workflow does that.
 */
const given = process.env.TEST_SEED || '1';
if (!/^\d{1,9}$/.test(given))
  throw new Error(`TEST_SEED is "${given}": set it to a whole number of at most nine digits`);

export const testSeed = Number(given);

/** How many cases a property test runs: all of `inCi` there, and a fifth of them elsewhere. */
export const cases = (inCi: number): number => (process.env.CI ? inCi : Math.ceil(inCi / 5));
