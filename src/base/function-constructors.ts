/**
 * `fn.constructor` makes code from text. All simulated processes share the prototypes of functions
 * with the real runtime, so the property is switched to the process that runs.
 */

/** `Function`, then its async, generator and async generator forms. */
export const realConstructors = [
  () => {},
  async () => {},
  function* () {},
  async function* () {},
].map((sample) => sample.constructor as FunctionConstructor);

let inUse: readonly FunctionConstructor[] = realConstructors;

export function useConstructors(constructors: readonly FunctionConstructor[]): void {
  if (constructors === inUse) return;
  inUse = constructors;
  for (const [index, { prototype }] of realConstructors.entries())
    Reflect.defineProperty(prototype, 'constructor', { value: constructors[index] });
}
