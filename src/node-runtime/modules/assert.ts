/** node:assert: the runtime's own, with messages that do not depend on the real terminal. */
import type { MakeModule } from './context.ts';
import { copyOf, runtimeModule } from './runtime.ts';

type Check = (...values: unknown[]) => void;

/** The assertions whose message has a diff. They only compare, so they can run twice. */
const hasDiff = /^(strictEqual|deepStrictEqual|partialDeepStrictEqual|equal|deepEqual)$/;

export const makeAssert: MakeModule = () => {
  const [loose, strict] = ['assert', 'assert/strict'].map((name) => {
    const members = copyOf(name);
    for (const key of Object.keys(members))
      if (hasDiff.test(key)) members[key] = withoutColors(members[key] as Check);
    // A bound function adds no frame, so the message of a failed `assert(x)` quotes its caller.
    return Object.assign((runtimeModule(name) as unknown as Check).bind(undefined), members);
  });
  Object.assign(strict!, { strict });
  return Object.assign(loose!, { strict });
};

/** The runtime colours a diff by the real standard error and the real `FORCE_COLOR`. */
function withoutColors(check: Check): Check {
  return (...values) => {
    try {
      check(...values);
    } catch (error) {
      if (!(error as Error | null)?.message?.includes('\u001b[')) throw error;
      const { env } = process;
      process.env = { ...env, FORCE_COLOR: '0' };
      try {
        check(...values);
      } finally {
        process.env = env;
      }
    }
  };
}
