import { trial } from '../../../src/index.ts';
import { findProgram } from '../../../src/processes/lock-step/find-program.ts';
import { base } from '../../kafka-services/kit.ts';

/** CI installs the servers, so it skips nothing. */
export const lacks = (db) =>
  process.env.CI !== 'true' && findProgram(db.dependency.server) === null;

/** Runs one function of a file of clients. `facts` is what it returned. */
export async function runClient(file, name, db, { env = {}, ...more } = {}) {
  const app = { entry: new URL(file, import.meta.url), args: [name], restart: 'on-failure', env };
  const given = {
    ...base,
    load: [],
    workload: { producers: 0, consumers: 0 },
    phases: { warmUpMs: 0, chaosMs: 8_000, calmMs: 0 },
    machines: { db, app },
    ...more,
  };
  const { result, history } = await trial(given, { seed: 1 });
  const said = result.processes?.[0].output.join('\n');
  return { ...result, history, facts: history.processes.reports[0]?.facts ?? said };
}

export const crash = {
  faults: { script: [{ kind: 'crash', target: 'db', atMs: 2_000, durationMs: 100 }] },
};

/** One fault after another at an operation of the client. */
export const at = (operation, ...actions) => ({
  faults: {
    script: actions.map((action, atMs) => ({
      kind: 'at-effect',
      target: 'app',
      operation,
      actions: [action],
      atMs,
      durationMs: 7_000,
    })),
  },
});
