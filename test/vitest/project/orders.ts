import { type Checker, property, sendEvidence } from '../../../src/checkers.ts';
import { scenario } from '../../../src/index.ts';

/**
 * A promise of your own. Ordeal checks Kafka's beside it: nothing acknowledged is lost, and so on.
 */
const promptly = property({
  name: 'acknowledged-promptly',
  sentence: 'an order waited for more than five seconds',
  say: ({ order, seconds }: { order: number; seconds: number }) =>
    `order ${order} was acknowledged after ${seconds} s`,
});

const noLongWait: Checker = ({ history }, report) => {
  for (const send of history.sends) {
    const seconds = Math.round((send.completedUs - send.invokedUs) / 1_000_000);
    if (send.outcome !== 'ok' || seconds <= 5) continue;
    report(promptly, {
      about: { order: send.value, seconds },
      atUs: send.completedUs,
      partition: send.partition,
      evidence: [sendEvidence(send)],
    });
  }
};

export default scenario({
  name: 'orders',
  description: 'A broker dies while orders come in. None is lost, and none waits for long.',
  topics: [{ name: 'orders', partitions: 3, configs: { 'min.insync.replicas': '2' } }],
  faults: {
    script: [{ kind: 'crash', target: 'leader of orders-0', atMs: 10_000, durationMs: 15_000 }],
  },
  checks: { properties: [promptly], checkers: [noLongWait] },
});
