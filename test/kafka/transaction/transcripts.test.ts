import { describe, expect, it } from 'vitest';
import { wrongRulesOf } from '../../kafka-suite/bugs/wrong-rules-of.ts';
import { transcript } from './transcript.ts';

const golden = (name: string, script: string): Promise<void> =>
  expect(transcript(script)).toMatchFileSnapshot(`../../transcripts/transaction/${name}.txt`);

const open = `
  a begins
  a adds orders-0 orders-1`;

describe('transcripts of a transaction', () => {
  it('commits, aborts, and each end gives the producer another epoch', () =>
    golden(
      'second-protocol',
      `${open}
      a commits
      markers are written
      a adds orders-2
      a aborts
      a adds orders-0
      markers are written
      a adds orders-0`,
    ));

  it('tells a new epoch again to who did not hear it, also after a fail-over', () =>
    golden(
      'repeated-beginning',
      `
      a begins
      a begins again deaf
      the coordinator moves
      a begins again`,
    ));

  it('keeps its epoch in the first protocol', () =>
    golden(
      'first-protocol',
      `
      a begins
      a adds orders-0 v1
      a commits v1
      a commits v1
      markers are written
      a commits v1
      a aborts v1
      a adds orders-0 v1
      a aborts v1
      markers are written`,
    ));

  it('answers an end that is asked for again, and undoes none', () =>
    golden(
      'repeated-end',
      `${open}
      a commits deaf
      a commits deaf
      a aborts
      markers are written
      a commits`,
    ));

  it('has the next one wait, also to end, until its markers are written', () =>
    golden(
      'next-ends-early',
      `${open}
      a commits
      a aborts
      markers are written
      a aborts`,
    ));

  it('is aborted when its time is up, and the producer that goes on is fenced', () =>
    golden(
      'time-out',
      `${open}
      30 s pass
      31 s pass
      a adds orders-2
      a commits
      markers are written
      a commits
      a aborts`,
    ));

  it('is aborted for a successor, and the zombie is fenced for good', () =>
    golden(
      'fenced-zombie',
      `${open}
      b begins
      a adds orders-2
      markers are written
      b begins
      a adds orders-2
      a commits
      b adds orders-0
      b commits`,
    ));

  it('is brought to its end by the next coordinator, from wherever it was', () =>
    golden(
      'coordinator-moves',
      `
      a begins
      the coordinator moves
      a adds orders-0
      the coordinator moves
      a commits
      the coordinator moves
      markers are written
      the coordinator moves
      a adds orders-0`,
    ));

  it('has another producer id when the epochs of one are used up', () =>
    golden(
      'epochs-run-out',
      `${open}
      epochs run out
      a commits
      the coordinator moves
      markers are written
      a adds orders-0`,
    ));

  it('has the producer wait with its next id until the markers under the last one are written', () =>
    golden(
      'next-id-early',
      `${open}
      epochs run out
      a commits
      a adds orders-0
      a aborts
      a begins again
      markers are written
      a adds orders-0`,
    ));

  it('that takes too long under the last epoch fences its producer, for there is none to go on with', () =>
    golden(
      'time-out-in-last-epoch',
      `${open}
      epochs run out
      61 s pass
      markers are written
      a aborts
      a begins
      a adds orders-0`,
    ));

  it('that is empty may be aborted, and fences nobody (KAFKA-18464)', () =>
    golden(
      'empty',
      `
      a begins
      a commits
      a aborts
      markers are written
      a adds orders-0`,
    ));

  it('gives a producer that asks for it another epoch, once (KIP-360)', () =>
    golden(
      'another-epoch',
      `
      a begins
      a begins again
      b begins
      a begins again`,
    ));
});

describe('with a rule as it was once', () => {
  it('a producer goes on behind its time-out as if nothing had happened (KAFKA-6119)', () => {
    const script = `${open}
      61 s pass
      markers are written
      a adds orders-2`;
    expect(transcript(script)).toContain('a <- PRODUCER_FENCED');
    const wrong = transcript(script, { fencingEpoch: (epoch) => epoch });
    expect(wrong).not.toContain('a <- PRODUCER_FENCED');
  });

  it('a delayed EndTxn ends a later transaction (KAFKA-17754)', () => {
    const wrong = transcript(
      `${open}
      a commits
      markers are written
      a adds orders-2
      a commits`,
      { epochAfterEnd: (epoch) => epoch },
    );
    expect(wrong.split('PrepareCommit, producer 7 epoch 0').length).toBe(3);
  });

  it('a producer id that was told is lost with the coordinator (KAFKA-20310)', () => {
    const script = `${open}
      epochs run out
      a commits
      the coordinator moves
      markers are written
      a adds orders-0`;
    expect(transcript(script)).not.toContain('INVALID_PRODUCER_ID_MAPPING');
    const wrong = transcript(script, wrongRulesOf('KAFKA-20310-next', 'transaction'));
    expect(wrong).toContain('a <- INVALID_PRODUCER_ID_MAPPING');
  });

  it('a producer whose epochs are used up gets one that no log can hold (KAFKA-20090)', () => {
    const script = `${open}
      epochs run out
      a commits`;
    expect(transcript(script)).toContain('a <- NONE, producer 8 epoch 0');
    const wrong = transcript(script, wrongRulesOf('KAFKA-20090', 'transaction'));
    expect(wrong).toContain('a <- NONE, producer 7 epoch 32767');
  });

  it('an abort for a successor goes beyond the highest epoch (KAFKA-19367)', () => {
    const script = `${open}
      epochs run out
      b begins`;
    expect(transcript(script)).toContain('epoch 32767');
    expect(transcript(script, wrongRulesOf('KAFKA-19367', 'transaction'))).toContain('epoch 32768');
  });

  it('a producer of an id that was given up gets another epoch (KIP-360)', () => {
    const script = `
      z begins
      a begins
      epochs run out
      z is forgotten
      a begins
      z begins again`;
    expect(transcript(script)).toContain('z <- PRODUCER_FENCED');
    const wrong = transcript(script, wrongRulesOf('KIP-360-any', 'transaction'));
    expect(wrong).not.toContain('z <- PRODUCER_FENCED');
  });
});
