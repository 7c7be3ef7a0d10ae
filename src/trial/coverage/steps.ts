/**
 * The state transitions of voters, of replicas, and of a partition's ISR and leader. The list is
 * fixed, so that a sweep can report the transitions that it never reached.
 */
import type { NodeId } from '../../base/ids.ts';
import type { Members } from '../../harness/search/coverage/sort.ts';
import { isReassigning } from '../../kafka/metadata/state.ts';
import type { MetadataObservation, Observation } from '../../kafka/observation.ts';

/** The changes of a quorum node's role. */
export const quorumSteps = {
  'started > unattached': { means: 'a voter starts without a known leader' },
  'started > follower': { means: 'a voter starts with a remembered leader' },
  'started > resigned': { means: 'a voter that was leader restarts and resigns' },
  'started > observer': { means: 'a broker that is not a voter starts' },
  'unattached > follower': { means: 'a node learns of a leader' },
  'unattached > prospective': {
    means: 'a voter times out waiting for a leader and starts a pre-vote',
  },
  'unattached > candidate': { means: 'the only voter starts' },
  'unattached > unattached': {
    means: 'a voter votes, or learns of a later epoch without a leader',
  },
  'prospective > candidate': { means: 'a voter wins a pre-vote' },
  'prospective > follower': { means: 'a voter learns of a leader during its pre-vote' },
  'prospective > unattached': { means: 'a voter loses a pre-vote, or a later epoch begins' },
  'prospective > prospective': { means: 'a voter votes for another node during its pre-vote' },
  'candidate > leader': { means: 'a candidate is elected' },
  'candidate > follower': { means: 'another candidate is elected' },
  'candidate > unattached': { means: 'another voter starts an election in a later epoch' },
  'candidate > prospective': { means: 'an election fails and the voter starts again' },
  'leader > follower': { means: 'a node learns of a leader in a later epoch' },
  'leader > unattached': { means: 'a node learns of a later epoch without a leader' },
  'leader > resigned': { means: 'a leader loses contact with the majority, or shuts down' },
  'resigned > follower': { means: "a resigned leader's successor is elected" },
  'resigned > unattached': { means: 'a resigned leader learns of a later epoch, or times out' },
  'resigned > candidate': { means: 'the only voter restarts after it was leader' },
  'follower > prospective': { means: 'a follower loses contact with its leader' },
  'follower > unattached': { means: 'a node learns of a later epoch without a leader' },
  'follower > follower': { means: 'a follower learns of a leader in a later epoch' },
  'follower > observer': { means: 'a voter learns that its disk was replaced' },
  'observer > observer': { means: 'an observer learns of a later epoch or of its leader' },
} as const satisfies Members;

/** The changes of a replica's role. */
export const replicaSteps = {
  'opened > leader': { means: 'a replica becomes leader after its broker starts' },
  'opened > follower': { means: 'a replica becomes follower after its broker starts' },
  'follower > leader': { means: 'a candidate is elected' },
  'leader > follower': { means: 'a leader becomes follower' },
  'leader > leader': { means: 'a leader stays leader in a later epoch' },
  'follower > follower': { means: 'a follower stays follower in a later epoch' },
  'leader > deleted': { means: 'a leader is removed by topic deletion or reassignment' },
  'follower > deleted': { means: 'a follower is removed by topic deletion or reassignment' },
} as const satisfies Members;

/** The changes of a partition's ISR and leader, as the metadata log records them. */
export const isrSteps = {
  shrunk: { means: 'the ISR loses a member' },
  alone: { means: 'the ISR shrinks to the leader alone' },
  expanded: { means: 'a replica joins the ISR' },
  full: { means: 'every replica is in the ISR again' },
  reordered: { means: 'the preferred replica order changes' },
  moving: { means: 'a reassignment is in progress' },
  moved: { means: 'a reassignment completes' },
  'move cancelled': { means: 'a reassignment is cancelled' },
  'elr filled': {
    means: 'a replica with all committed records leaves an ISR that is below its minimum',
  },
  'elr emptied': { means: 'the ELR is no longer needed' },
  leaderless: { means: 'a partition has no leader' },
  'elected clean': { means: 'a member of the ISR is elected' },
  'elected elr': { means: 'a member of the ELR is elected' },
  'elected last-known-leader': { means: 'the last known leader is elected' },
  'elected unclean': { means: 'a replica that may lack committed records is elected' },
  proposed: { means: 'a leader waits for more replicas than the controller has confirmed' },
  'taken back': { means: 'a leader abandons an ISR change that it proposed' },
} as const satisfies Members;

type Committed = Extract<MetadataObservation, { kind: 'partition-committed' }>;
type IsrChanged = Extract<Observation, { kind: 'isr-changed' }>;

type Take = (sort: 'quorum' | 'replica' | 'isr', step: string) => void;

/** Tracks the states of quorum nodes, replicas and ISRs, and reports transitions as coverage. */
export class Steps {
  readonly #take: Take;
  readonly #quorum = new Map<NodeId, { readonly role: string; readonly epoch: number }>();
  readonly #replicas = new Map<string, string>();
  readonly #committed = new Map<string, Committed>();
  readonly #leaders = new Map<string, IsrChanged>();

  constructor(take: Take) {
    this.#take = take;
  }

  observe(seen: Observation): void {
    switch (seen.kind) {
      case 'quorum-state':
        this.#quorumState(seen.node, seen.role, seen.epoch);
        return;
      case 'leader-started':
        this.#replica(seen, 'leader');
        return;
      case 'follower-started':
        this.#replica(seen, 'follower');
        return;
      case 'log-opened':
        // Opening the metadata log means that the node has just started, so forget its quorum role.
        if (seen.partition === metadataPartition) this.#quorum.delete(seen.node);
        else this.#replicas.set(`${seen.node} ${seen.partition}`, 'opened');
        return;
      case 'log-deleted':
        this.#replica(seen, 'deleted');
        return;
      case 'partition-committed':
        this.#state(seen);
        return;
      case 'isr-changed':
        this.#isrChanged(seen);
        return;
      default:
        return;
    }
  }

  #quorumState(node: NodeId, role: string, epoch: number): void {
    const before = this.#quorum.get(node);
    this.#quorum.set(node, { role, epoch });
    this.#take('quorum', `${before?.role ?? 'started'} > ${role}`);
  }

  #replica({ node, partition }: { node: NodeId; partition: string }, role: string): void {
    const key = `${node} ${partition}`;
    const before = this.#replicas.get(key) ?? 'opened';
    this.#replicas.set(key, role);
    const isStep = `${before} > ${role}` in replicaSteps;
    if (isStep) this.#take('replica', `${before} > ${role}`);
  }

  /**
   * Counts the ISR and leader transitions in a partition's new metadata record. Several nodes
   * report each record, and only the first report counts.
   */
  #state(state: Committed): void {
    const before = this.#committed.get(state.partition);
    if (before !== undefined && before.offset >= state.offset) return;
    this.#committed.set(state.partition, state);
    const take = (step: keyof typeof isrSteps): void => this.#take('isr', step);
    if (state.election !== 'none') take(`elected ${state.election}`);
    if (before === undefined || before.topicId !== state.topicId) return;
    const { isr, elr, leader, replicas } = state;
    const move = moveOf(before, state);
    if (move !== null) take(move);
    if (before.isr.some((node) => !isr.includes(node))) take('shrunk');
    if (isr.some((node) => !before.isr.includes(node))) take('expanded');
    if (isr.length === 1 && before.isr.length > 1) take('alone');
    if (isr.length === replicas.length && before.isr.length < isr.length) take('full');
    if (elr.length > 0 && before.elr.length === 0) take('elr filled');
    if (elr.length === 0 && before.elr.length > 0) take('elr emptied');
    if (leader < 0 && before.leader >= 0) take('leaderless');
  }

  #isrChanged(seen: IsrChanged): void {
    const { partition, maximalIsr, committedIsr, leaderEpoch } = seen;
    const before = this.#leaders.get(partition);
    this.#leaders.set(partition, seen);
    if (maximalIsr.length > committedIsr.length) this.#take('isr', 'proposed');
    const isSame = before?.leaderEpoch === leaderEpoch && before.topicId === seen.topicId;
    if (!isSame || before.maximalIsr.length <= before.committedIsr.length) return;
    const isGone = (node: NodeId): boolean => !maximalIsr.includes(node);
    if (before.maximalIsr.some(isGone) && committedIsr.length === before.committedIsr.length)
      this.#take('isr', 'taken back');
  }
}

/**
 * Returns the stage that a partition reassignment enters between two metadata records, or null if
 * it enters none.
 */
function moveOf(before: Committed, after: Committed): keyof typeof isrSteps | null {
  if (isReassigning(after)) return isReassigning(before) ? null : 'moving';
  const has = (node: NodeId): boolean => after.replicas.includes(node);
  if (!before.adding.every(has)) return 'move cancelled';
  const isSame = before.replicas.every(has) && before.replicas.length === after.replicas.length;
  if (!isSame) return 'moved';
  return before.replicas.join() === after.replicas.join() ? null : 'reordered';
}

const metadataPartition = '__cluster_metadata-0';
