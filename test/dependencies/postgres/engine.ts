/** A server outside a trial, for one test. */
import { onTestFinished } from 'vitest';
import { OwnConnection } from '../../../src/dependencies/postgres/engine/connection.ts';
import { imageOf, install } from '../../../src/dependencies/postgres/engine/image.ts';
import { startEngine } from '../../../src/dependencies/postgres/pglite/postmaster.ts';

export async function server() {
  const image = await imageOf({ scripts: [], listed: [] });
  let [nowUs, ticks] = [0, 0];
  const log = [];
  const engine = await startEngine({
    nowMs: () => 1.8e12 + (nowUs + ticks++) / 1000,
    monotonicUs: () => nowUs,
    fillRandom: (bytes) => bytes.fill(ticks++),
    log: (line) => log.push(line),
    maxConnections: 10,
    prepare: (fs) => install(fs, image),
  });
  onTestFinished(() => engine.kernel.memory.dispose());
  const passTime = () => {
    nowUs += 100_000;
    return nowUs < 60e6;
  };
  const connect = (more = {}) => {
    const client = new OwnConnection(engine, {
      parameters: { user: 'postgres' },
      alias: 0,
      passTime,
      ...more,
    });
    return Object.assign(client, { value: (sql) => client.query(sql)[0][0] });
  };
  return { ...engine, log, connect, a: connect(), b: connect() };
}
