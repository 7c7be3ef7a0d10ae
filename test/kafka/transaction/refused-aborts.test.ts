import { describe, expect, it } from 'vitest';
import { initProducerIdApi } from '../../../src/kafka/protocol/apis/22-init-producer-id.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import { kafkaTransactionRules } from '../../../src/kafka/transaction/rules.ts';
import { wrongRulesOf } from '../../kafka-suite/bugs/wrong-rules-of.ts';
import { TransactionCluster } from './cluster.ts';

const refusals = 10;

/** A successor asks for an open transaction's id while the coordinator's log lacks a replica. */
async function epochOfSuccessor(transaction = kafkaTransactionRules): Promise<number> {
  const settings = { transactionStateLogMinIsr: 3 };
  const cluster = await TransactionCluster.started({ settings, rules: { transaction } });
  await cluster.add(await cluster.init('t'), [0]);
  const coordinator = await cluster.transactionCoordinator('t');
  const other = cluster.brokers.find((id) => id !== coordinator)!;
  cluster.machine(other).crash();
  await cluster.run(30);
  const body = { transactionalId: 't', transactionTimeoutMs: 60_000 };
  for (let tries = 0; tries < refusals; tries++) {
    const answer = await cluster.call(coordinator, initProducerIdApi, 5, body);
    expect(answer.errorCode).toBe(errorCode.coordinatorNotAvailable);
  }
  cluster.start(other);
  await cluster.run(10);
  return (await cluster.init('t')).producerEpoch;
}

describe('aborts that the log refuses', () => {
  it('cost no epochs', async () => {
    expect(await epochOfSuccessor()).toBe(2);
  });

  it('cost one each where the coordinator keeps what it has tried (KAFKA-9666)', async () => {
    const rules = { ...kafkaTransactionRules, ...wrongRulesOf('KAFKA-9666', 'transaction') };
    expect(await epochOfSuccessor(rules)).toBe(2 + refusals);
  });
});
