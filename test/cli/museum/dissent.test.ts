import { expect, it } from 'vitest';
import { exhibits } from '../../../src/kafka-suite/bugs/registry.ts';
import { scenario } from '../../../src/kafka-suite/config/validate.ts';
import type { KafkaOptions } from '../../../src/kafka-suite/run/experiment.ts';
import { runTrial } from '../../../src/kafka-suite/run/trial.ts';
import { Dissent } from '../../../src/sweep/bugs/dissent.ts';
import { rulesOf } from '../../../src/sweep/workers/timed-trial.ts';

const short = scenario({
  name: 'short',
  description: 'A leader is restarted under a little load.',
  workload: { producers: 1, consumers: 1, recordsPerSecond: 10 },
  phases: { warmUpMs: 2_000, chaosMs: 1_000, calmMs: 0 },
  faults: { script: [{ kind: 'restart', target: 'leader of orders-0', durationMs: 100 }] },
});

const digestOf = async (options: KafkaOptions) =>
  (await runTrial(short, '1', options)).result.digest;

it('asking exhibits changes no trial, and under one that never dissents it is the same', async () => {
  const dissent = new Dissent(exhibits);
  const right = await digestOf({});
  expect(await digestOf(dissent.rules)).toBe(right);
  expect(dissent.ids).toContain('KIP-996');
  expect(await digestOf(rulesOf('KIP-996'))).not.toBe(right);
  const silent = exhibits.filter(({ id, rules }) => !dissent.ids.has(id) && 'replication' in rules);
  expect(silent.length).toBeGreaterThan(3);
  for (const { id } of silent) expect(await digestOf(rulesOf(id)), id).toBe(right);
});
