import { execFile } from 'node:child_process';
import { request as httpRequest } from 'node:http';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { FaultReport } from '../../src/live/injections.ts';
import type { ClusterState } from '../../src/live/state.ts';
import { findKcat, ServedCluster } from './served-cluster.ts';

const run = promisify(execFile);

let cluster: ServedCluster;
let door: string;

beforeAll(async () => {
  cluster = await ServedCluster.start('--control', '0');
  door = /^control at (.+)$/m.exec(cluster.output)![1]!;
});
afterAll(() => cluster.remove());

interface Answer<T> {
  readonly status: number;
  readonly body: T;
}

async function ask<T>(method: string, path: string, body?: unknown): Promise<Answer<T>> {
  const answer = await fetch(`${door}${path}`, {
    method,
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  });
  return { status: answer.status, body: (await answer.json()) as T };
}

const state = async (): Promise<ClusterState> => (await ask<ClusterState>('GET', '/state')).body;
const waitFor = (until: object) => ask<ClusterState>('POST', '/wait', { until, timeoutMs: 60_000 });

describe('the control door of serve', () => {
  it('kills the process of a broker and starts another when the fault is over', async () => {
    const pidOf = ({ brokers }: ClusterState): number => brokers[1]!.pid!;
    const before = pidOf(await state());
    const fault = { kind: 'crash', target: 'b2', durationMs: 500 };
    const affected = await ask<FaultReport>('POST', '/faults', fault);
    expect(affected).toMatchObject({ status: 200, body: { affected: ['b2'], phase: 'in force' } });
    const { body } = await waitFor({ isHealthy: true, broker: { name: 'b2', isServing: true } });
    expect(pidOf(body)).not.toBe(before);
    expect(() => process.kill(before, 0)).toThrow();
  });

  it('loses an acknowledgement, so that kcat sends its record again', async (context) => {
    if (findKcat() === null) context.skip('kcat is not installed');
    const env = { ...process.env, CONTROL: door, BROKER: cluster.brokers[0]! };
    const { stdout } = await run('examples/kcat.sh', { env });
    expect(stdout).toBe('a book\na book\n');
    const { body: faults } = await ask<FaultReport[]>('GET', '/faults');
    expect(faults.at(-1)).toMatchObject({ phase: 'over', effect: { answersLost: 1 } });
  });

  it('plays a plan, and ends it early', async () => {
    const plan = {
      scenario: 'any',
      faults: [{ kind: 'pause', target: 'b3', atMs: 10, durationMs: 15_000 }],
    };
    const { body: played } = await ask<FaultReport[]>('POST', '/plans', plan);
    expect(played).toMatchObject([{ phase: 'waiting', kind: 'pause' }]);
    const { body } = await waitFor({ broker: { name: 'b3', isServing: false } });
    expect(body.brokers[2]!.process).toBe('paused');
    const { body: ended } = await ask<FaultReport[]>('DELETE', '/faults');
    expect(ended).toMatchObject([{ phase: 'over', effect: { frozen: 1 } }]);
    await waitFor({ isHealthy: true });
  });

  it('describes itself, and says what is wrong with a request', async () => {
    const { body } = await ask<{ paths: object }>('GET', '/openapi.json');
    expect(Object.keys(body.paths)).toEqual([
      '/state',
      '/wait',
      '/faults',
      '/faults/{id}',
      '/plans',
      '/brokers',
      '/brokers/{name}',
      '/ready',
      '/metrics',
    ]);
    const wrong: [method: string, path: string, body: unknown, status: number, error: string][] = [
      ['POST', '/faults', { kind: 'crash' }, 400, 'target: '],
      ['POST', '/faults', { kind: 'bit-rot', target: 'b1' }, 400, 'only in a simulated'],
      ['POST', '/faults', { kind: 'crash', target: 'b9' }, 409, 'Use a machine (b1, b2, b3)'],
      ['POST', '/faults', { kind: 'crash', target: 'b1', atMs: 9 }, 409, 'put it in a plan'],
      [
        'POST',
        '/plans',
        { faults: [{ kind: 'crash', target: 'b1', when: { event: 'appended' } }] },
        400,
        'only in a simulated',
      ],
      ['POST', '/wait', { until: { isHealthy: true }, timeoutMs: -1 }, 400, 'timeoutMs: '],
      ['DELETE', '/faults/999', undefined, 409, 'there is no fault 999'],
      ['GET', '/fault', undefined, 404, 'POST /faults'],
    ];
    for (const [method, path, input, status, error] of wrong) {
      const answer = await ask<{ error: string }>(method, path, input);
      expect([answer.status, answer.body.error]).toEqual([status, expect.stringContaining(error)]);
    }
  });

  it('lets no web page in', async () => {
    const asPage = (headers: Record<string, string>): Promise<number> =>
      new Promise((resolve, reject) => {
        const asked = httpRequest(`${door}/state`, { headers }, (answer) => {
          answer.resume();
          resolve(answer.statusCode!);
        });
        asked.once('error', reject);
        asked.end();
      });
    expect(await asPage({})).toBe(200);
    expect(await asPage({ origin: 'https://example.com' })).toBe(403);
    expect(await asPage({ 'sec-fetch-site': 'cross-site' })).toBe(403);
    expect(await asPage({ host: 'rebound.example.com' })).toBe(403);
  });

  it('ends cleanly with all its nodes', async () => {
    expect(await cluster.stop('SIGTERM'), cluster.output).toEqual([0]);
  });
});
