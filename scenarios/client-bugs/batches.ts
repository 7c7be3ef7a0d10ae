/** Sends of several records at once, and what is owed to them. */
import { property, type ScenarioInput } from 'ordeal';
import { type Checker, operationEvidence, recordEvidence } from 'ordeal/checkers';

const wholeBatch = property({
  name: 'whole-batch',
  sentence: 'a record of an acknowledged batch is nowhere',
  say: ({ value }: { value: string }) => `record ${value} was acknowledged, and is nowhere`,
});

const once = property({
  name: 'written-once',
  sentence: 'an idempotent producer wrote a record twice',
  say: ({ value, times }: { value: string; times: number }) => `${value} stands ${times} times`,
});

const checkBatches: Checker = ({ history, endUs: atUs }, report) => {
  const found = new Map<string, (typeof history.records)[number][]>();
  for (const record of history.records) {
    const value = record.value!;
    found.set(value, [...(found.get(value) ?? []), record]);
  }
  for (const batch of history.operations.all) {
    for (const value of batch.about.values as string[]) {
      const records = found.get(value) ?? [];
      const evidence = [operationEvidence(batch), ...records.map(recordEvidence)] as const;
      const finding = { atUs, partition: null, evidence };
      if (records.length === 0 && batch.outcome === 'ok')
        report(wholeBatch, { about: { value }, ...finding });
      if (records.length > 1) report(once, { about: { value, times: records.length }, ...finding });
    }
  }
};

/** `PLACED` as `sender.mjs` has it. */
export const batchesOf = (name: string, PLACED: string) =>
  ({
    name,
    description: 'Records go to several partitions at once, idempotently, while brokers fail.',
    topics: [{ name: 'orders', partitions: 6, configs: { 'min.insync.replicas': '2' } }],
    workload: { producers: 0, consumers: 0 },
    machines: { shop: { entry: new URL('./sender.mjs', import.meta.url), env: { PLACED } } },
    phases: { chaosMs: 20_000, calmMs: 2_000 },
    faults: {
      random: {
        everyMs: 2_000,
        kinds: ['crash', 'pause', 'isolate', 'restart', 'lost-response'],
        durationMs: [200, 5_000],
        targets: ['leader of orders-0', 'leader of orders-1', 'controller'],
      },
    },
    checks: { properties: [wholeBatch, once], checkers: [checkBatches] },
  }) satisfies ScenarioInput;
