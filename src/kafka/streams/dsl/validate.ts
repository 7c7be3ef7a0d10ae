/** A topology that cannot run. It is thrown while the topology is defined or built. */
export class TopologyError extends Error {
  override readonly name = 'TopologyError';
}

export function checkName(what: string, name: unknown): void {
  if (typeof name === 'string' && /^(?!\.\.?$)[\w.-]{1,249}$/.test(name)) return;
  throw new TopologyError(
    `${what} must be 1 to 249 letters, digits, ".", "_" or "-", but is ${JSON.stringify(name)}.`,
  );
}

export function checkFunctions(method: string, ...values: unknown[]): void {
  for (const value of values) {
    if (typeof value === 'function') continue;
    throw new TopologyError(`${method}() needs a function, but got ${typeof value}.`);
  }
}

export function checkDuration(name: string, value: number, least: number): number {
  if (Number.isSafeInteger(value) && value >= least) return value;
  throw new TopologyError(
    `${name} must be a whole number of milliseconds, at least ${least}, but is ${String(value)}.`,
  );
}

export function checkOptions(method: string, options: object, known: readonly string[]): void {
  const list = `Its options are: ${known.join(', ')}.`;
  if (typeof options !== 'object' || options === null) {
    throw new TopologyError(`${method}() takes its options as an object. ${list}`);
  }
  for (const [name, value] of Object.entries(options)) {
    const what = `The option "${name}" of ${method}()`;
    if (!known.includes(name)) throw new TopologyError(`${what} does not exist. ${list}`);
    if (value === undefined) continue;
    if (name === 'name') checkName(what, value);
    else if (name === 'timestamp') {
      if (typeof value !== 'function') throw new TopologyError(`${what} must be a function.`);
    } else if (typeof value?.serialize !== 'function' || typeof value.deserialize !== 'function') {
      throw new TopologyError(`${what} must be a serde, such as Serdes.string or Serdes.json().`);
    }
  }
}

/** Wraps a callback so that a promise is an error. As a predicate, it would accept everything. */
export function synchronous<A, B, R>(
  method: string,
  callback: (a: A, b: B) => R,
): (a: A, b: B) => R {
  checkFunctions(method, callback);
  return (a, b) => {
    const result = callback(a, b);
    if (typeof (result as { then?: unknown } | null)?.then !== 'function') return result;
    throw new TypeError(`The function of ${method}() returned a promise. It must be synchronous.`);
  };
}
