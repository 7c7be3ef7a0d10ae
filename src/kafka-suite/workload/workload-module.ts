/**
 * The workload as foreign clients carry it out: what the programs in `scenarios/clients/` import as
 * `ordeal:workload`. What they send and read goes through it into the history, so that the same
 * checkers check them as check clients of our own. What a client cannot say of a failed send counts
 * as unknown.
 */
import type { Micros, Offset } from '../../base/ids.ts';
import { msToMicros } from '../../base/time.ts';
import type { GroupMember } from '../config/group.ts';
import type { Signature, Stay } from '../history/groups.ts';
import type { History, Send } from '../history/history.ts';

export interface RecordedSend {
  /** The value that the record must begin with. */
  readonly text: string;
  acknowledged(topic: string, partition: number, offset: Offset): void;
  failed(error: Error): void;
}

export interface Place {
  readonly topic: string;
  readonly partition: number;
}

export interface RecordPlace extends Place {
  readonly offset: Offset;
}

interface Recorder {
  readonly history: History;
  /** Virtual time of the world. */
  readonly now: () => Micros;
}

const digits = 10;

/** For each process of producer `index` another function, which begins a send. */
export function sendRecorder(
  { history, now }: Recorder,
  { index, acks }: { readonly index: number; readonly acks: Send['acks'] },
): () => (topic: string, key: string | null) => RecordedSend {
  let incarnations = 0;
  return () => {
    const incarnation = incarnations++;
    if (incarnation > 0) history.abandonPending(index, now());
    return (topic, key) => {
      const from = { producer: index, incarnation, topic, key, acks, invokedUs: now() };
      const send = history.invokeSend(from);
      return {
        text: String(send.value).padStart(digits, '0'),
        acknowledged: (topic, partition, offset) =>
          history.acknowledge(send, now(), nameOf({ topic, partition }), offset),
        failed: ({ name, message }) =>
          history.failSend(send, now(), 'info', { error: message, cause: name }),
      };
    };
  };
}

/** Such clients do not know the ids of topics, so a trial with them makes each topic once. */
const nameOf = ({ topic, partition }: Place): string => `${topic}-${partition}`;

/** What one process of a member tells: its stay in the group, what it reads, does and commits. */
export class MemberRecorder {
  readonly #history: History;
  readonly #now: () => Micros;
  readonly #consumer: number;
  readonly #stay: Stay;
  readonly #nextSession: () => number;
  readonly #sessions = new Map<string, number>();
  #signature: Signature = { memberId: '', epoch: -1 };
  #committedUs: Micros;

  constructor(
    { history, now }: Recorder,
    { group, machine }: GroupMember,
    consumer: number,
    topics: readonly string[],
    nextSession: () => number,
  ) {
    this.#history = history;
    this.#now = now;
    this.#consumer = consumer;
    this.#nextSession = nextSession;
    this.#committedUs = now();
    const identity = {
      protocol: 'classic',
      assignors: [],
      instanceId: null,
      commitsItself: false,
    } as const;
    const bounds = {
      sessionTimeoutUs: msToMicros(group.sessionTimeoutMs),
      maxPollIntervalUs: msToMicros(group.maxPollIntervalMs),
    };
    this.#stay = history.groups.begin(
      { group: group.name, by: machine, ...identity, ...bounds, createdUs: now() },
      { atUs: now(), topics, pattern: null },
    );
  }

  /** All that it has from now on. */
  assigned(memberId: string, partitions: readonly Place[]): void {
    this.revoked();
    this.#signature = { memberId, epoch: -1 };
    const names = partitions.map(nameOf);
    for (const name of names) this.#sessions.set(name, this.#nextSession());
    this.#owns('assigned', names);
  }

  /** It has given up all that it had. */
  revoked(): void {
    const names = [...this.#sessions.keys()];
    if (names.length > 0) this.#owns('revoked', names);
    this.#sessions.clear();
  }

  read(place: RecordPlace, text: string): void {
    const partition = nameOf(place);
    this.#history.poll({
      consumer: this.#consumer,
      stay: this.#stay.id,
      session: this.#sessions.get(partition) ?? this.#nextSession(),
      phase: 'workload',
      partition,
      atUs: this.#now(),
      offsets: [place.offset],
      values: [Number(text.slice(0, digits))],
    });
  }

  processed(place: RecordPlace): void {
    const done = { stay: this.#stay.id, atUs: this.#now(), partition: nameOf(place) };
    this.#history.groups.process({ ...done, offsets: [place.offset] });
  }

  /** Such clients tell of a commit when it is done: it began after the one before. */
  committed(offsets: readonly RecordPlace[]): void {
    const { groups } = this.#history;
    const commit = groups.invokeCommit({
      stay: this.#stay.id,
      invokedUs: this.#committedUs,
      signature: this.#signature,
      offsets: offsets.map((each) => ({ partition: nameOf(each), offset: each.offset })),
    });
    this.#committedUs = this.#now();
    groups.complete(commit, 'ok', this.#committedUs);
  }

  closed(): void {
    if (this.#stay.ended === null) this.#history.groups.end(this.#stay, 'closed', this.#now());
  }

  #owns(does: 'assigned' | 'revoked', partitions: readonly string[]): void {
    const change = { stay: this.#stay.id, does, atUs: this.#now(), signature: this.#signature };
    this.#history.groups.owns({ ...change, partitions });
  }
}
