import { describe, expect, it } from 'vitest';
import { PartitionQueue } from '../../../../src/kafka/client/produce/partition-queue.ts';
import { ProducerBatch } from '../../../../src/kafka/client/produce/producer-batch.ts';
import type { Identity } from '../../../../src/kafka/client/produce/producer-identity.ts';
import {
  type ProducerOptions,
  resolveProducerSettings,
} from '../../../../src/kafka/client/produce/producer-types.ts';
import { type ClientRules, clientRules } from '../../../../src/kafka/client/rules.ts';
import { notTimed } from '../../../../src/kafka/client/wake-timer.ts';
import { estimateRecordSize } from '../../../../src/kafka/records/builder.ts';
import { wrongRulesOf } from '../../../kafka-suite/bugs/wrong-rules-of.ts';

/** A queue whose producer has id 7 and raises its epoch when asked to. */
class QueueLab {
  readonly identity = {
    current: { id: 7, epoch: 0 } as Identity | null,
    ensure() {},
    admits: (): boolean => true,
    renew,
  };
  readonly queue: PartitionQueue;
  #order = 0;

  constructor(wrong: Partial<ClientRules> = {}, options: ProducerOptions = {}) {
    const settings = resolveProducerSettings({ lingerMs: 0, ...options });
    const rules = { ...clientRules, ...wrong };
    const identity = settings.idempotent ? this.identity : null;
    this.queue = new PartitionQueue('t', 0, settings, rules, identity);
  }

  /** A lab whose producer the leader knows: its sequence 0 is acknowledged. */
  static known(): QueueLab {
    const lab = new QueueLab();
    lab.acknowledge(lab.send());
    return lab;
  }

  /** Adds a batch of so many records and puts it into a request. */
  send(records = 1): ProducerBatch {
    this.add(records);
    expect(this.due()).toBe(true);
    return this.queue.take(0);
  }

  add(records = 1): void {
    const batch = new ProducerBatch(this.queue, ++this.#order, 0, 1000);
    const record = { timestamp: 0, key: null, value: null, headers: [] };
    const sizeBytes = estimateRecordSize(record);
    for (let i = 0; i < records; i++) batch.add(record, sizeBytes, () => {});
    this.queue.fresh.push(batch);
  }

  acknowledge(batch: ProducerBatch): void {
    this.queue.returned(batch);
    this.queue.acknowledged(batch);
  }

  due(): boolean {
    return this.queue.dueUs(0, 0, 0) <= 0;
  }
}

function renew(this: { current: Identity | null }, stale: Identity): void {
  if (this.current === stale) this.current = { id: stale.id, epoch: stale.epoch + 1 };
}

const numbersOf = ({ producerEpoch, baseSequence }: ProducerBatch) => [producerEpoch, baseSequence];

describe('batches of a partition under way', () => {
  it('are at most five', () => {
    const lab = QueueLab.known();
    for (let i = 0; i < 5; i++) lab.send();
    lab.add();
    expect(lab.queue.dueUs(0, 0, 0)).toBe(notTimed);
    lab.acknowledge(lab.queue.underWay[0]!);
    expect(lab.due()).toBe(true);
  });

  it('are not sent across a gap while what was given up is still in a request', () => {
    const lab = QueueLab.known();
    const [first, second] = [lab.send(), lab.send()];
    lab.queue.returned(second);
    lab.queue.givenUp(first);
    expect(lab.due()).toBe(false);
    lab.queue.returned(first);
    lab.queue.resolveGap();
    expect([lab.due(), ...numbersOf(second)]).toEqual([true, 1, 0]);
  });

  it('are given up behind a gap that nobody fills, while one of them is in doubt', () => {
    const lab = QueueLab.known();
    const [first, second, third] = [lab.send(), lab.send(), lab.send()];
    for (const batch of [first, second, third]) lab.queue.returned(batch);
    second.doubt();
    expect(lab.queue.missingBefore(first)).toBe('wait');
    lab.queue.givenUp(first);
    expect(lab.queue.missingBefore(second)).toBe('stranded');
    lab.queue.givenUp(second);
    expect(lab.queue.missingBefore(third)).toBe('wait');
    lab.queue.resolveGap();
    expect(numbersOf(third)).toEqual([1, 0]);
  });

  it('are sent again only from the first on, one at a time', () => {
    const lab = QueueLab.known();
    const [first, second] = [lab.send(), lab.send()];
    lab.queue.returned(second);
    expect(lab.due()).toBe(false);
    lab.queue.returned(first);
    expect(lab.due()).toBe(true);
    expect(lab.queue.take(0)).toBe(first);
    expect(lab.due()).toBe(false);
    lab.acknowledge(first);
    expect(lab.queue.take(0)).toBe(second);
    expect(numbersOf(second)).toEqual([0, 2]);
  });
});

describe('the first batch of a partition', () => {
  it('travels alone until it is acknowledged (KAFKA-14359)', () => {
    const lab = new QueueLab();
    const first = lab.send();
    lab.add();
    expect(lab.due()).toBe(false);
    lab.acknowledge(first);
    expect(lab.due()).toBe(true);
  });

  it('could be overtaken if it did not, and could then never be written', () => {
    const lab = new QueueLab(wrongRulesOf('KAFKA-14359-together', 'client'));
    const [refused, accepted] = [lab.send(), lab.send()];
    lab.queue.returned(refused);
    lab.acknowledge(accepted);
    expect(lab.queue.take(0)).toBe(refused);
    lab.queue.returned(refused);
    expect(lab.queue.missingBefore(refused)).toBe('overtaken');
  });

  it('travels alone under a new epoch too', () => {
    const lab = QueueLab.known();
    const lost = lab.send();
    lab.queue.returned(lost);
    lab.queue.givenUp(lost);
    const first = lab.send();
    expect(numbersOf(first)).toEqual([1, 0]);
    lab.add();
    expect(lab.due()).toBe(false);
    lab.acknowledge(first);
    expect(lab.due()).toBe(true);
  });
});

describe('a batch that was overtaken', () => {
  it('is never numbered anew: it would stand behind what was sent later', () => {
    const lab = QueueLab.known();
    const [refused, accepted] = [lab.send(), lab.send()];
    lab.queue.returned(refused);
    expect(lab.queue.missingBefore(refused)).toBe('wait');
    lab.acknowledge(accepted);
    lab.queue.resolveGap();
    expect(numbersOf(refused)).toEqual([0, 1]);
    expect(lab.queue.take(0)).toBe(refused);
    lab.queue.returned(refused);
    expect(lab.queue.missingBefore(refused)).toBe('overtaken');
    lab.queue.givenUp(refused);
    lab.queue.resolveGap();
    expect(numbersOf(lab.send())).toEqual([0, 3]);
  });

  it('nor where what came behind it was given up in doubt', () => {
    const lab = QueueLab.known();
    const [refused, doubtful] = [lab.send(), lab.send()];
    for (const batch of [refused, doubtful]) lab.queue.returned(batch);
    doubtful.mayBeWritten = true;
    lab.queue.givenUp(doubtful);
    lab.queue.resolveGap();
    expect(numbersOf(refused)).toEqual([0, 1]);
    expect(lab.queue.missingBefore(refused)).toBe('overtaken');
  });
});

describe('a batch that was too large', () => {
  it('gives its place and its numbers to its pieces', () => {
    const lab = QueueLab.known();
    const [large, next] = [lab.send(5), lab.send()];
    lab.queue.returned(large);
    const pieces = large.split();
    lab.queue.replace(large, pieces);
    expect(lab.queue.underWay).toEqual([...pieces, next]);
    expect(pieces.map((piece) => piece.records.length)).toEqual([2, 2, 1]);
    expect(pieces.map(numbersOf)).toEqual([
      [0, 1],
      [0, 3],
      [0, 5],
    ]);
    expect(numbersOf(next)).toEqual([0, 6]);
  });

  it('leaves its pieces in doubt where it may have been written', () => {
    const lab = new QueueLab();
    const large = lab.send(2);
    large.mayBeWritten = true;
    expect(large.split().map((piece) => piece.mayBeWritten)).toEqual([true, true]);
  });
});

describe('a batch that is given up', () => {
  it('makes the partition begin a new epoch before anything else is sent', () => {
    const lab = new QueueLab();
    const lost = lab.send(3);
    lab.queue.returned(lost);
    lab.queue.givenUp(lost);
    expect(numbersOf(lab.send())).toEqual([1, 0]);
  });

  it('holds all up while its request is out', () => {
    const lab = new QueueLab();
    const lost = lab.send();
    lab.queue.givenUp(lost);
    lab.add();
    expect(lab.due()).toBe(false);
    lab.queue.returned(lost);
    expect(lab.due()).toBe(true);
  });

  it('was written after all when what came behind it was taken: then nothing changes', () => {
    const lab = QueueLab.known();
    const [lost, next] = [lab.send(2), lab.send(3)];
    lab.queue.returned(lost);
    lab.queue.givenUp(lost);
    lab.acknowledge(next);
    expect(numbersOf(lab.send())).toEqual([0, 6]);
  });

  it('before it was ever numbered leaves no gap', () => {
    const lab = new QueueLab();
    lab.add();
    lab.queue.givenUp(lab.queue.fresh[0]!);
    expect(numbersOf(lab.send())).toEqual([0, 0]);
  });
});

describe('a gap', () => {
  it('numbers anew what is certainly not written, in order', () => {
    const lab = QueueLab.known();
    const [lost, second, third] = [lab.send(), lab.send(2), lab.send(4)];
    for (const batch of [lost, second, third]) lab.queue.returned(batch);
    lab.queue.givenUp(lost);
    lab.queue.resolveGap();
    expect([numbersOf(second), numbersOf(third)]).toEqual([
      [1, 0],
      [1, 2],
    ]);
  });

  it('waits while one of them may be written', () => {
    const lab = QueueLab.known();
    const [lost, second] = [lab.send(), lab.send()];
    for (const batch of [lost, second]) lab.queue.returned(batch);
    second.mayBeWritten = true;
    lab.queue.givenUp(lost);
    lab.queue.resolveGap();
    expect(numbersOf(second)).toEqual([0, 2]);
    lab.queue.givenUp(second);
    lab.queue.resolveGap();
    expect(numbersOf(lab.send())).toEqual([1, 0]);
  });

  it('does not wait for what went to a topic that was made anew since', () => {
    const lab = QueueLab.known();
    const batch = lab.send();
    batch.topicId = 'former';
    batch.doubt();
    lab.queue.returned(batch);
    lab.queue.take(0);
    batch.topicId = 'present';
    lab.queue.returned(batch);
    expect(lab.queue.missingBefore(batch)).toBe('wait');
    lab.queue.resolveGap();
    expect(numbersOf(batch)).toEqual([1, 0]);
    // Its application may still find it in the former one.
    expect(batch.mayBeWritten).toBe(true);
  });

  it('waits for a new producer id where the epochs are used up', () => {
    const lab = new QueueLab();
    lab.identity.renew = () => {
      lab.identity.current = null;
    };
    const lost = lab.send();
    lab.queue.returned(lost);
    lab.queue.givenUp(lost);
    lab.add();
    expect(lab.due()).toBe(false);
    lab.identity.current = { id: 8, epoch: 0 };
    lab.identity.renew = () => {};
    expect(lab.due()).toBe(true);
    const next = lab.queue.take(0);
    expect([next.producerId, next.baseSequence]).toEqual([8, 0]);
  });
});

it('sequences begin again at 0 behind 2^31 − 1', () => {
  expect(clientRules.sequenceAfter(2_147_483_646, 1)).toBe(2_147_483_647);
  expect(clientRules.sequenceAfter(2_147_483_647, 1)).toBe(0);
  expect(clientRules.sequenceAfter(2_147_483_646, 5)).toBe(3);
  const wrong = wrongRulesOf('sequence-without-end', 'client');
  expect(wrong.sequenceAfter?.(2_147_483_647, 1)).toBe(2_147_483_648);
});

describe('a partition is due', () => {
  it('when its batch has lingered, is full, is flushed or has another behind it', () => {
    const lab = new QueueLab({}, { lingerMs: 5 });
    const dueUs = (flushUpTo: number) => lab.queue.dueUs(7, 0, flushUpTo);
    expect(dueUs(9)).toBe(notTimed);
    lab.add();
    expect([dueUs(0), dueUs(1)]).toEqual([5000, 7]);
    lab.add();
    expect(dueUs(0)).toBe(7);
    lab.acknowledge(lab.queue.take(0));
    lab.queue.open!.full = true;
    expect([dueUs(0), lab.queue.open]).toEqual([7, null]);
  });

  it('for a retry after its backoff, or at once under a later leader', () => {
    const lab = new QueueLab();
    lab.add();
    const batch = lab.queue.take(3);
    lab.queue.returned(batch);
    batch.notBeforeUs = 900;
    expect([2, 3, 4].map((epoch) => lab.queue.dueUs(7, epoch, 0))).toEqual([900, 900, 7]);
  });

  it.each([
    [1, false],
    [2, true],
  ])('with maxInFlight %i while a request is out: %s', (maxInFlight, due) => {
    const lab = new QueueLab({}, { maxInFlight, idempotent: false });
    lab.send();
    lab.add();
    expect(lab.due()).toBe(due);
  });

  it('for any retry where batches have no numbers, nor do their pieces get any', () => {
    const lab = new QueueLab({}, { idempotent: false });
    const [, second] = [lab.send(), lab.send(2)];
    lab.queue.returned(second);
    lab.queue.replace(second, second.split());
    expect(lab.due()).toBe(true);
    expect(lab.queue.underWay.map(({ baseSequence }) => baseSequence)).toEqual([-1, -1, -1]);
  });

  it('only when its producer admits it', () => {
    const lab = new QueueLab();
    lab.identity.admits = () => false;
    lab.add();
    expect(lab.due()).toBe(false);
  });

  it('across a gap for a batch in doubt, which keeps its numbers anyway', () => {
    const lab = QueueLab.known();
    const [lost, doubtful] = [lab.send(), lab.send(), lab.send()];
    lab.queue.returned(doubtful);
    doubtful.doubt();
    lab.queue.givenUp(lost);
    expect([lab.due(), numbersOf(lab.queue.take(0))]).toEqual([true, [0, 2]]);
  });
});

describe.each([
  { id: 7, epoch: 1 },
  { id: 8, epoch: 0 },
])('a partition whose producer has become %o', (identity) => {
  it('begins at 0 when all that it sent before has ended', () => {
    const lab = QueueLab.known();
    const former = lab.send();
    lab.identity.current = identity;
    lab.add();
    expect(lab.due()).toBe(false);
    lab.acknowledge(former);
    expect(lab.due()).toBe(true);
    expect(lab.queue.take(0)).toMatchObject({ producerId: identity.id, baseSequence: 0 });
  });
});

describe('a leader that misses what stands before a batch', () => {
  it('shows no gap unless that is the first under way', () => {
    const lab = QueueLab.known();
    const batches = [lab.send(), lab.send()];
    for (const batch of batches) lab.queue.returned(batch);
    expect(lab.queue.missingBefore(batches[1]!)).toBe('wait');
    lab.queue.resolveGap();
    expect(batches.map(({ producerEpoch }) => producerEpoch)).toEqual([0, 0]);
  });

  it('has overtaken it where a later one was given up in its request', () => {
    const lab = QueueLab.known();
    const [first, second, third] = [lab.send(), lab.send(), lab.send()];
    lab.queue.givenUp(third);
    lab.acknowledge(first);
    expect(lab.queue.missingBefore(second)).toBe('overtaken');
  });

  it('has not overtaken a piece by taking the piece before it', () => {
    const lab = QueueLab.known();
    const large = lab.send(2);
    lab.queue.returned(large);
    lab.queue.replace(large, large.split());
    lab.acknowledge(lab.queue.take(0));
    expect(lab.queue.missingBefore(lab.queue.peek())).toBe('wait');
  });

  it('strands none for what was given up under a former epoch', () => {
    const lab = new QueueLab();
    const lost = lab.send();
    lab.queue.returned(lost);
    lab.queue.givenUp(lost);
    lab.acknowledge(lab.send());
    const doubtful = lab.send();
    doubtful.doubt();
    expect(lab.queue.missingBefore(doubtful)).toBe('wait');
  });
});
