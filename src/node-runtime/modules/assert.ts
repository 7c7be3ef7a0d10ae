/** node:assert: the runtime's own, with messages that do not depend on the real terminal. */
import { stripVTControlCharacters } from 'node:util';
import type { MakeModule } from './context.ts';
import { copyOf, runtimeModule } from './runtime.ts';

type Check = (...values: unknown[]) => unknown;

/** The assertions whose message can have a diff, and the class of their errors. */
const hasDiff = /Equal$|^(equal|throws|AssertionError)$/;

/** One for each function, because `strict.equal` is `strictEqual`. */
const quiet = new WeakMap<Check, Check>();

export const makeAssert: MakeModule = () => {
  const [loose, strict] = ['assert', 'assert/strict'].map((name) =>
    // A bound function adds no frame, so the message of a failed `assert(x)` quotes its caller.
    Object.assign((runtimeModule(name) as unknown as Check).bind(undefined), plain(copyOf(name))),
  );
  Object.assign(strict!, { strict });
  return Object.assign(loose!, { strict });
};

/** Changes the functions of the module, or of an instance of `Assert`. */
function plain(members: Record<string, unknown>): object {
  const { Assert, rejects } = members as { Assert?: Check; rejects: Check };
  for (const key in members)
    if (hasDiff.test(key))
      members[key] = quiet.getOrInsertComputed(members[key] as Check, withoutColors);
  members.rejects = function (this: unknown, ...values: unknown[]): Promise<unknown> {
    return (rejects.apply(this, values) as Promise<unknown>).catch((error) => {
      if (error?.code === 'ERR_ASSERTION') error.message = stripVTControlCharacters(error.message);
      throw error;
    });
  };
  if (Assert === undefined) return members;
  const construct = (Real: Check, values: unknown[], target: Check): object =>
    plain(Reflect.construct(Real, values, target));
  return Object.assign(members, { Assert: new Proxy(Assert, { construct }) });
}

/** The runtime colours a diff by the real standard error and the real `FORCE_COLOR`. */
function withoutColors(check: Check): Check {
  const quietly = <T>(run: () => T): T => {
    const { env } = process;
    process.env = Object.create(env, { FORCE_COLOR: { value: '0' } });
    try {
      return run();
    } finally {
      process.env = env;
    }
  };
  return new Proxy(check, {
    apply: (...call) => quietly(() => Reflect.apply(...call)),
    construct: (...call) => quietly(() => Reflect.construct(...call)),
  });
}
