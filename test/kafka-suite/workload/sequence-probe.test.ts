import { expect, it } from 'vitest';
import { scenario } from '../../../src/index.ts';
import { producerOf } from '../../../src/kafka/log/log-observer.ts';
import { kafkaLogRules } from '../../../src/kafka/log/rules.ts';
import { errorName } from '../../../src/kafka/protocol/errors.ts';
import { runTrial } from '../../../src/sweep/trial/steps.ts';

const probed = (more: object = {}) =>
  scenario({
    name: 'probed',
    description: 'The probe is the only idempotent producer.',
    cluster: { brokers: 1 },
    topics: [{ name: 'orders', partitions: 1, replicationFactor: 1 }],
    workload: {
      producers: 1,
      consumers: 0,
      recordsPerSecond: 5,
      idempotent: false,
      sequenceProbeEveryMs: 10,
    },
    phases: { chaosMs: 4_000, calmMs: 500 },
    ...more,
  });

/** How a batch relates to those that its producer has in the log, the newest first. */
function kindOf({ producerEpoch, firstSequence, lastSequence }, log): string {
  const [last] = log;
  if (last === undefined) return 'first';
  const start = firstSequence === 0 ? 'from 0' : 'midway';
  if (producerEpoch !== last.producerEpoch)
    return `${producerEpoch < last.producerEpoch ? 'stale' : 'bumped'} ${start}`;
  const age = log
    .filter((one) => one.producerEpoch === producerEpoch)
    .findIndex((one) => one.firstSequence === firstSequence && one.lastSequence === lastSequence);
  if (age >= 0) return `duplicate ${age + 1} back`;
  if (firstSequence === last.lastSequence + 1) return 'next';
  return firstSequence > last.lastSequence ? 'gap' : 'overlap';
}

it('sends every kind of wrong sequence, and a correct broker passes', async () => {
  const seen = new Set<string>();
  const log = [];
  const Produce = ({ request, answer }) => {
    const batch = producerOf(request.topicData[0].partitionData[0].records);
    if (batch === undefined) return;
    const { errorCode, baseOffset } = answer.responses[0].partitionResponses[0];
    const own = log.filter((one) => one.producerId === batch.producerId);
    seen.add(`${kindOf(batch, own)}: ${errorName(errorCode)}`);
    if (baseOffset > (log[0]?.baseOffset ?? -1)) log.unshift({ ...batch, baseOffset });
  };
  const checks = { invariants: [() => ({ onResponse: { Produce } })] };
  const { result } = await runTrial(probed({ checks }), '1');
  expect([result.verdict, result.anomalies ?? []]).toEqual(['pass', []]);
  expect([...seen]).toEqual(
    expect.arrayContaining([
      'next: NONE',
      'duplicate 1 back: NONE',
      'duplicate 5 back: NONE',
      'duplicate 6 back: OUT_OF_ORDER_SEQUENCE_NUMBER',
      'gap: OUT_OF_ORDER_SEQUENCE_NUMBER',
      'overlap: OUT_OF_ORDER_SEQUENCE_NUMBER',
      'stale from 0: INVALID_PRODUCER_EPOCH',
      'stale midway: INVALID_PRODUCER_EPOCH',
      'bumped from 0: NONE',
      'bumped midway: OUT_OF_ORDER_SEQUENCE_NUMBER',
    ]),
  );
});

it('finds a broker that accepts any sequence, without faults', async () => {
  const log = { ...kafkaLogRules, checkSequence: () => 'in-order' as const };
  const { result } = await runTrial(probed(), '1', { rules: { log } });
  expect(result.violations.map(({ property }) => property)).toContain('batch-judged-by-sequence');
});
