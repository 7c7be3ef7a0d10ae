/**
 * Runs a script of readable commands on the decisions about one transactional id and prints what is
 * answered and what is kept. A producer has a name and remembers the id and epoch that it was told.
 *
 *   a begins               a producer begins; `a begins again`: it wants another epoch (KIP-360)
 *   a adds orders-0        partitions become part of its transaction
 *   a commits, a aborts    by the second protocol; `a commits v1`: by the first; `a commits deaf`:
 *                          the answer is lost
 *   markers are written    all partitions know the end
 *   61 s pass              and the coordinator looks for what is open for too long
 *   the coordinator moves  another one loads what is stored
 *   epochs run out         all but the last of this producer id are used up
 *   z is forgotten         z has an epoch of the producer id's beginning
 */
import { errorName } from '../../../src/kafka/protocol/errors.ts';
import { addPartitions, initProducer } from '../../../src/kafka/transaction/beginning.ts';
import type { Decide, TransactionAnswer } from '../../../src/kafka/transaction/decision.ts';
import { complete, endTransaction, timeOut } from '../../../src/kafka/transaction/ending.ts';
import {
  decodeTransactionRecord,
  encodeTransactionRecord,
} from '../../../src/kafka/transaction/records.ts';
import {
  kafkaTransactionRules,
  type ProducerClaim,
  type TransactionRules,
} from '../../../src/kafka/transaction/rules.ts';
import { lastEpoch, type Transaction } from '../../../src/kafka/transaction/transaction.ts';

const transactionalId = 't';
const timeoutMs = 60_000;

export function transcript(script: string, wrong: Partial<TransactionRules> = {}): string {
  const teller = new Teller({ ...kafkaTransactionRules, ...wrong });
  for (const line of script.split('\n').map((each) => each.trim())) {
    if (line === '') continue;
    teller.lines.push('', `> ${line}`);
    teller.perform(line);
  }
  return `${teller.lines.join('\n').trim()}\n`;
}

class Teller {
  readonly lines: string[] = [];
  readonly #rules: TransactionRules;
  readonly #producers = new Map<string, ProducerClaim>();
  #current: Transaction | null = null;
  #nowMs = 0;
  #ids = 7;

  constructor(rules: TransactionRules) {
    this.#rules = rules;
  }

  perform(line: string): void {
    const [name = '', verb = '', ...words] = line.split(' ');
    const version = words.includes('v1') ? 0 : 2;
    const known = this.#producers.get(name) ?? { producerId: -1, producerEpoch: -1 };
    if (line === 'markers are written') this.#step(complete, null);
    else if (line === 'the coordinator moves') this.#move();
    else if (line === 'epochs run out') this.#useUp();
    else if (line === 'the clock is set back an hour') this.#nowMs -= 3_600_000;
    else if (verb === 'is') this.#producers.set(name, { ...known, producerEpoch: 0 });
    else if (verb === 's') {
      this.#nowMs += Number(name) * 1000;
      this.#step(timeOut, null);
    } else if (verb === 'begins') {
      const decide = initProducer(timeoutMs, words.includes('again') ? known : null);
      this.#step(decide, name, words.includes('deaf'));
    } else if (verb === 'adds') {
      const partitions = words.filter((word) => word !== 'v1').map(partitionOf);
      this.#step(addPartitions(known, partitions, version), name);
    } else {
      const decide = endTransaction(known, verb === 'commits', version);
      this.#step(decide, name, words.includes('deaf'));
    }
  }

  #step(decide: Decide, name: string | null, isDeaf = false): void {
    const about = { nowMs: this.#nowMs, rules: this.#rules };
    let decision = decide(this.#current, { ...about, freshId: null });
    if (decision.kind === 'needs-id') {
      decision = decide(this.#current, { ...about, freshId: this.#ids++ });
    }
    if (decision.kind === 'needs-id') throw new Error('one id is enough');
    if (decision.kind === 'write') {
      this.#current = decision.next;
      this.lines.push(`  ${sayTransaction(decision.next)}`);
    }
    if (name !== null) this.#tell(name, decision.answer, isDeaf);
  }

  #tell(name: string, answer: TransactionAnswer, isDeaf: boolean): void {
    const { errorCode, producerEpoch, producerId } = answer;
    const isTold = producerId >= 0;
    if (isTold && !isDeaf) this.#producers.set(name, { producerId, producerEpoch });
    const who = isTold ? `, producer ${producerId} epoch ${producerEpoch}` : '';
    this.lines.push(`  ${name} <- ${errorName(errorCode)}${who}${isDeaf ? ' (lost)' : ''}`);
  }

  #move(): void {
    const stored = this.#current;
    if (stored === null) return;
    const nextProducerId = this.#rules.storedNextProducerId(stored.nextProducerId);
    const value = { ...stored, nextProducerId };
    const { key, value: bytes } = encodeTransactionRecord({ transactionalId, value });
    this.#current = decodeTransactionRecord(key, bytes)!.value;
    this.lines.push(`  ${sayTransaction(this.#current!)}`);
  }

  #useUp(): void {
    this.#current = { ...this.#current!, producerEpoch: lastEpoch };
    for (const [name, { producerId }] of this.#producers) {
      this.#producers.set(name, { producerId, producerEpoch: lastEpoch });
    }
  }
}

function partitionOf(text: string) {
  const at = text.lastIndexOf('-');
  return { topic: text.slice(0, at), index: Number(text.slice(at + 1)) };
}

function sayTransaction(transaction: Transaction): string {
  const { nextProducerId, partitions, producerEpoch, producerId, status } = transaction;
  const next = nextProducerId >= 0 ? `, next producer ${nextProducerId}` : '';
  const of = partitions.map(({ topic, index }) => ` ${topic}-${index}`).join('');
  return `${status}, producer ${producerId} epoch ${producerEpoch}${next}${of && `:${of}`}`;
}
