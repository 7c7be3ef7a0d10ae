/**
 * One state machine whose peers and disk the test plays. It is node 1, and its log holds a record
 * of epoch 1 and one of epoch 2. Chance always generates the most, so every wait is the longest.
 */
import type { Micros, NodeId } from '../../../src/base/ids.ts';
import type { Effect } from '../../../src/kafka/raft/effects.ts';
import type { ElectionState } from '../../../src/kafka/raft/election-state.ts';
import { RaftMachine } from '../../../src/kafka/raft/machine.ts';
import type * as raft from '../../../src/kafka/raft/messages.ts';
import { kafkaRaftRules } from '../../../src/kafka/raft/rules.ts';
import { timing } from './lab.ts';
import { MemoryLog } from './memory-log.ts';

export const key = (id: NodeId) => ({ id, directoryId: `d${id}` });
export const longestElectionUs = 1_999_999;
export const never = Number.POSITIVE_INFINITY;
/** An answer to a fetch, of the leader 1 of epoch 3, that brings nothing. */
export const emptyFetch = {
  errorCode: 0,
  epoch: 3,
  leaderId: 1,
  highWatermark: -1,
  logStartOffset: 0,
  diverging: null,
  records: new Uint8Array(0),
};

export interface ReplicaLook extends Partial<ElectionState> {
  readonly voters?: readonly NodeId[];
  /** Whether the log tells the voters' directories. */
  readonly isBound?: boolean;
}
export type Answer = Partial<Omit<raft.FetchResponse, 'kind'> & { granted: boolean }>;

export class Replica {
  readonly log: MemoryLog;
  readonly machine: RaftMachine;
  nowUs: Micros = 1;
  #effects: Effect[] = [];
  #flushId = 0;
  readonly #asked = new Map<NodeId, Effect & { kind: 'send' }>();

  constructor({ voters = [1, 2, 3], isBound = true, ...election }: ReplicaLook = {}) {
    this.log = new MemoryLog(voters);
    this.log.append(1, 'a');
    const directories = new Map(voters.map((id) => [id, `d${id}`]));
    if (isBound) this.log.appendVoters(2, { ...this.log.voters, offset: 1, directories });
    else this.log.append(2, 'b');
    this.machine = new RaftMachine({
      local: key(1),
      bootstrapIds: voters,
      timing,
      random: { next: () => 0, int: (bound) => bound - 1 },
      log: this.log,
      rules: kafkaRaftRules,
      emit: (effect) => {
        this.#effects.push(effect);
        if (effect.kind === 'answer') effect.respond(effect.response);
        if (effect.kind === 'send') this.#asked.set(effect.to, effect);
        if (effect.kind === 'flush') this.#flushId = effect.flushId;
      },
    });
    this.machine.start({ epoch: 3, leaderId: -1, votedKey: null, ...election }, 2, this.nowUs);
    this.flush();
  }

  get state(): [role: string, epoch: number, leader: NodeId] {
    return [this.machine.role.name, this.machine.epoch, this.machine.leaderId];
  }

  get dueInUs(): Micros {
    return this.machine.deadlineUs - this.nowUs;
  }

  /** Effects of this kind since they were last taken. */
  take<Kind extends Effect['kind']>(kind: Kind): (Effect & { kind: Kind })[] {
    const taken = this.#effects.filter((one): one is Effect & { kind: Kind } => one.kind === kind);
    this.#effects = this.#effects.filter((one) => one.kind !== kind);
    return taken;
  }

  sentTo(): NodeId[] {
    return this.take('send').map(({ to }) => to);
  }

  forget(): this {
    this.#effects = [];
    return this;
  }

  /** Its answers: the list stays empty while the request waits. */
  ask(request: raft.RaftRequest): raft.RaftResponse[] {
    const answers: raft.RaftResponse[] = [];
    this.machine.request(request, (response) => answers.push(response), this.nowUs);
    return answers;
  }

  fetch(id: NodeId, fetchOffset: number, look: Partial<raft.FetchRequest> = {}) {
    const position = { epoch: 3, fetchOffset, lastFetchedEpoch: Math.min(3, fetchOffset) };
    const limits = { maxWaitUs: 0, maxBytes: 9, highWatermark: -1 };
    return this.ask({ kind: 'fetch', replica: key(id), ...position, ...limits, ...look });
  }

  /** A peer answers the last request that it was sent; with null that fails. */
  answer(from: NodeId, look: Answer | null = {}): this {
    const asked = this.#asked.get(from);
    if (asked === undefined) throw new Error(`${from} was not asked`);
    const { machine, nowUs } = this;
    const usual = { ...emptyFetch, epoch: machine.epoch, leaderId: -1, granted: false };
    const { requestId, request } = asked;
    if (look === null) machine.requestFailed(from, requestId, nowUs);
    else
      machine.response(
        from,
        requestId,
        { kind: request.kind, ...usual, ...look } as raft.RaftResponse,
        nowUs,
      );
    return this;
  }

  flush(): this {
    this.machine.logDurable(this.log.endOffset, this.#flushId, this.nowUs);
    return this;
  }

  pass(us: Micros = this.dueInUs): this {
    this.nowUs += us;
    this.machine.tick(this.nowUs);
    return this;
  }

  append(text: string): this {
    this.machine.appended(this.log.append(this.machine.epoch, text), this.nowUs);
    return this;
  }
}

/** Elected in epoch 3 at second 2; its LeaderChange, at offset 2, is on its own disk. */
export function leading(look: ReplicaLook = {}): Replica {
  const replica = new Replica({ epoch: 2, ...look }).pass();
  for (const role of ['prospective', 'candidate'])
    for (let id = 2; replica.state[0] === role; id++) replica.answer(id, { granted: true });
  return replica.flush().forget();
}
