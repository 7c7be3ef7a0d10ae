/**
 * What a member of a group writes: one result for each record that it reads. Either beside its
 * commits, by an ordinary producer, or with them, each handful in one transaction.
 */
import type { Host } from '../../host/host.ts';
import type { KafkaClient } from '../../kafka/client/client.ts';
import type { ConsumedRecord } from '../../kafka/client/consume/consumer-types.ts';
import type { ClientError } from '../../kafka/client/errors.ts';
import type { GroupConsumer } from '../../kafka/client/group/group-consumer.ts';
import type { ProducerRecord } from '../../kafka/client/produce/producer-types.ts';
import type { TransactionalProducer } from '../../kafka/client/transact/transactional-producer.ts';
import { offsetsBehind, Transformer } from '../../kafka/client/transact/transformer.ts';
import { errorCode, errorName } from '../../kafka/protocol/errors.ts';
import type { Send } from '../history/history.ts';
import { type Disruption, Disruptions, invalidPartition, sleep } from './disruptions.ts';
import type { Handful, MemberRecord } from './member-record.ts';
import type { GroupMemberRole } from './member-role.ts';
import { TransactionRecord } from './transaction-record.ts';
import { encodeValue } from './values.ts';

export interface ResultParts {
  readonly host: Host;
  readonly role: GroupMemberRole;
  readonly client: KafkaClient;
  readonly consumer: GroupConsumer;
  readonly record: MemberRecord;
}

export interface Results {
  /** Writes the results of these; false where one of them was not written, as far as is known. */
  write(handfuls: readonly Handful[]): Promise<boolean>;
  /**
   * Where results and offsets go together: polls and does all that is to be done; false where
   * nothing waited, or it did not succeed. Never rejects.
   */
  readonly transform?: () => Promise<boolean>;
  close(): void;
}

const resultBytes = 30;
/** The longest that a transaction waits for its coordinators. */
const maxBlockMs = 10_000;
const bounds = { requestTimeoutMs: 5000, deliveryTimeoutMs: 20_000, maxBlockMs };

export const resultsOf = (parts: ResultParts): Results =>
  parts.role.member.group.commits === 'with-results' ? together(parts) : beside(parts);

/** Invokes the send of one result. */
function invoke({ role }: ResultParts, record: TransactionRecord | null): Send {
  const { history, member, now, producer } = role;
  const topic = member.group.results!;
  const from = {
    producer,
    incarnation: 0,
    topic,
    key: null,
    acks: 'all',
    invokedUs: now(),
  } as const;
  return history.invokeSend(from, record?.transaction ?? null);
}

const recordOf = ({ topic, value }: Send): ProducerRecord => ({
  topic,
  value: encodeValue(value, resultBytes),
});

function beside(parts: ResultParts): Results {
  const { client, host, record, role } = parts;
  const { history, now } = role;
  const producer = client.producer({ requestTimeoutMs: 5000, deliveryTimeoutMs: 20_000 });
  const writeOne = (handful: Handful, source: ConsumedRecord): Promise<boolean> => {
    const send = invoke(parts, null);
    record.result(send.value, handful, source);
    const createdMs = host.clock.wallMs();
    return new Promise((resolve) => {
      producer.send(recordOf(send), (error, receipt) => {
        if (send.outcome === 'pending') {
          if (receipt !== null)
            history.received(send, now(), receipt, Math.min(createdMs, receipt.timestamp));
          else history.failSend(send, now(), ...failureOf(error!));
        }
        resolve(error === null);
      });
    });
  };
  return {
    write: async (handfuls) => {
      const all = handfuls.flatMap((each) => each.records.map((one) => writeOne(each, one)));
      return (await Promise.all(all)).every((isWritten) => isWritten);
    },
    close: () => producer.close(),
  };
}

function failureOf(error: ClientError) {
  const outcome = error.outcome === 'failed' ? 'fail' : 'info';
  const cause = error.code === errorCode.none ? error.kind : errorName(error.code);
  return [outcome, { error: error.message, cause }] as const;
}

function stallsOf({ host, role }: ResultParts): () => Promise<void> | undefined {
  const { transactionStallEveryMs: everyMs, transactionTimeoutMs } = role.member.group;
  if (everyMs === undefined) return () => undefined;
  const stalls = new Disruptions(host, { everyMs, kinds: ['stall'] }, role.isHealing);
  return () => (stalls.take() === null ? undefined : stalls.stall(transactionTimeoutMs));
}

/** Returns the function to call before each commit. */
function failuresOf({ host, role }: ResultParts) {
  const { transactionFailEveryMs: everyMs, results: topic } = role.member.group;
  if (everyMs === undefined) return () => {};
  const kinds: Disruption[] = ['bad-record', 'interrupt', 'interrupt'];
  const failures = new Disruptions(host, { everyMs, kinds }, role.isHealing, 'commit-failures');
  return (producer: TransactionalProducer, { transaction }: TransactionRecord): void => {
    const failure = failures.take();
    if (failure === 'bad-record')
      producer.send({ topic: topic!, partition: invalidPartition, value: null }, () => {});
    if (failure !== 'interrupt') return;
    void failures.moment().then(() => {
      if (transaction.outcome === 'pending') producer.abort();
    });
  };
}

function together(parts: ResultParts): Results {
  const { client, consumer, host, record, role } = parts;
  const { history, member, now } = role;
  const { maxPollRecords, name: groupId, transactionTimeoutMs } = member.group;
  const transactionalId = member.machine;
  let open: TransactionRecord | null = null;
  let committed: (error: ClientError | null) => void = () => {};
  let read: readonly Handful[] = [];
  let producer: TransactionalProducer;
  const [stall, fail] = [stallsOf(parts), failuresOf(parts)];
  const transformer = new Transformer({
    consumer,
    groupId,
    maxRecords: maxPollRecords,
    newProducer: () => {
      producer = client.transactionalProducer({ transactionalId, transactionTimeoutMs, ...bounds });
      return producer;
    },
    beforeCommit: () => {
      fail(producer, open!);
      return stall();
    },
    onSent: (receipt, at) => open?.stands(at, receipt),
    transform: (records) => {
      const transaction = new TransactionRecord(history, {
        by: member.machine,
        transactionalId,
        beganUs: now(),
      });
      open = transaction;
      // It is asked for as soon as all is written, which only the producer knows.
      transaction.ends(now());
      const handfuls = record.polled(records);
      read = handfuls;
      record.processed(handfuls);
      committed = record.commits(offsetsBehind(records));
      return handfuls.flatMap((each) =>
        each.records.map((source) => {
          const send = invoke(parts, transaction);
          record.result(send.value, each, source);
          transaction.wrote(send, host.clock.wallMs());
          return recordOf(send);
        }),
      );
    },
  });
  const conclude = (outcome: 'ok' | 'fail' | 'info', error: ClientError | null): void => {
    open?.ended(outcome, now(), error);
    if (open !== null) committed(error);
    open = null;
  };
  return {
    write: async () => true,
    transform: async () => {
      try {
        const count = await transformer.step();
        conclude('ok', null);
        return count > 0;
      } catch (thrown) {
        const error = thrown as ClientError;
        if (open !== null) record.goesBack(read);
        conclude(error.outcome === 'unknown' ? 'info' : 'fail', error);
        await sleep(host, 100_000);
        return true;
      }
    },
    close: () => transformer.close(),
  };
}
