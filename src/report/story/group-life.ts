/**
 * Follows a partition in a group of consumers: whose it is, who commits past the record, and who
 * dies with it.
 */
import type { TraceRecord } from '../../harness/trace/record.ts';
import type { ClusterState } from '../cluster/state.ts';
import { memberName } from '../format.ts';
import type { Fact, Moment } from './moment.ts';
import type { Subject } from './subject.ts';

export class GroupLife {
  readonly moments: Moment[] = [];
  readonly #subject: Subject;
  readonly #group: string;
  readonly #partition: string;
  readonly #offset: number | null;
  readonly #state: ClusterState;
  readonly #hasResult: () => boolean;
  #owner: string | null = null;
  /** When it was last told who owns the partition. */
  #coordinator = '';
  #generation = -1;
  #isPast = false;
  /** Who had the record in hand died, and nobody has the partition since. */
  #isOrphan = false;
  /** Whether it has been decided what becomes of the record. */
  #isOver = false;

  /** `hasResult`: whether the group has written what it made of the record. */
  constructor(subject: Subject, state: ClusterState, hasResult: () => boolean) {
    this.#subject = subject;
    this.#hasResult = hasResult;
    this.#group = subject.group!;
    this.#partition = subject.partition!;
    this.#offset = subject.records[0]?.offset ?? null;
    this.#state = state;
  }

  /** Whether what was committed too early is still to be told to the end: who goes on behind it. */
  get isOpen(): boolean {
    return this.#isPast && !this.#isOver;
  }

  /** Called after the state has taken it in. */
  see(entry: TraceRecord): void {
    if (entry.is === 'process') this.#died(entry);
    if (entry.is !== 'observation' || entry.observation.group !== this.#group) return;
    const { observation: seen } = entry;
    if (seen.kind === 'offset-committed') this.#committed(entry, seen);
    else if (seen.kind === 'group-generation' || seen.kind === 'member-assigned')
      this.#sharedOut(entry, seen);
  }

  #died(entry: TraceRecord): void {
    const { machine, atUs } = entry;
    if (this.#isOver) return;
    if (this.#owner === null || memberName(this.#owner) !== machine || this.#offset === null)
      return;
    if (this.#state.machine(machine).state !== 'down' || !this.#isTaken(atUs)) return;
    this.#isOrphan = true;
    const place = { partition: this.#partition, offset: this.#offset };
    this.#add(entry, 9, { is: 'died', member: machine, isPast: this.#isPast, ...place });
  }

  #committed(entry: TraceRecord, seen: Record<string, unknown>): void {
    const committed = seen.offset as number;
    if (seen.partition !== this.#partition || this.#offset === null) return;
    const isPast = committed > this.#offset;
    if (isPast && !this.#isPast && typeof seen.memberId === 'string')
      this.#add(entry, 8, {
        is: 'committed-past',
        group: this.#group,
        member: memberName(seen.memberId),
        partition: this.#partition,
        offset: this.#offset,
        committed,
      });
    this.#isPast = isPast;
  }

  #isTaken(atUs: number): boolean {
    return atUs >= this.#subject.takenUs || this.#hasResult();
  }

  #sharedOut(entry: TraceRecord, seen: Record<string, unknown>): void {
    const group = this.#state.groups.get(this.#group)!;
    const owner = [...group.members].find(([, has]) => has.includes(this.#partition))?.[0] ?? null;
    const { generation, coordinator } = group;
    // Members of a group that stops for every generation begin again where it has committed.
    const isEager = typeof seen.protocol === 'string' && !seen.protocol.startsWith('cooperative');
    const restarts = isEager && generation !== this.#generation;
    const before = { owner: this.#owner, coordinator: this.#coordinator };
    [this.#owner, this.#generation] = [owner, generation];
    if (owner === before.owner && !restarts) return;
    const repeats = restarts && !this.#isPast && this.#isTaken(entry.atUs);
    const decides = owner !== null && !this.#isOver && (this.#isOrphan || repeats);
    if (owner === before.owner && !decides) return;
    if (entry.atUs > this.#subject.untilUs && !decides) return;
    this.#isOver ||= decides;
    this.#isOrphan &&= !decides;
    this.#coordinator = coordinator;
    const [partition, name] = [this.#partition, this.#group];
    const from = group.committed.get(partition) ?? null;
    const [member, former] = [owner, before.owner].map((id) =>
      id === null ? null : memberName(id),
    );
    const shared = { group: name, generation, partition, member: member!, before: former!, from };
    const lost = before.coordinator === coordinator ? '' : before.coordinator;
    const weight = decides ? 8 : owner === null ? 2 : 6;
    this.#add(entry, weight, { is: 'shared-out', ...shared, decides }, lost);
  }

  /** `lost`: a machine that is not told of, and may be why. */
  #add({ atUs }: TraceRecord, weight: number, fact: Fact, lost = ''): void {
    const names = ['member', 'before'].map((name) => (fact as Record<string, unknown>)[name]);
    const machines = [...names, lost].filter((name) => typeof name === 'string' && name !== '');
    const { place } = this.#state;
    this.moments.push({ place, atUs, weight, machines: machines as string[], ...fact });
  }
}
