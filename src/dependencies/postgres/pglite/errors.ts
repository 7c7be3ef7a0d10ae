/** PostgreSQL has exited, as a real server could. */
export class EngineDown extends Error {}

const limits = {
  ORDEAL_POSTGRES_STACK:
    'a statement nests or recurses too deeply. Use a loop or a recursive query',
  ORDEAL_POSTGRES_MEMORY: 'the server needs more than 1.5 GB. Use less data or fewer connections',
  ORDEAL_POSTGRES_LWLOCK: 'a backend waited for a lightweight lock. Try another seed',
  ORDEAL_POSTGRES_SYMBOL: 'its build lacks a function, such as an encoding conversion. Use UTF8',
  ORDEAL_POSTGRES_TRAP: 'its WebAssembly code trapped. Find the statement with replay --logs',
};

/** A real server would have continued, so the trial is inconclusive. */
export class EngineLimit extends Error {
  constructor(name: keyof typeof limits, cause?: unknown) {
    super(`${name}: ${limits[name]}`, { cause });
  }
}
