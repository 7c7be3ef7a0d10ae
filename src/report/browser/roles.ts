/** What machines are to the cluster: partitions that they lead or own, groups they coordinate. */
import type { GroupObservation } from '../../kafka/observation.ts';
import { Group } from '../cluster/group.ts';
import { Services } from '../cluster/service.ts';
import { memberName } from '../format.ts';

type Seen = Readonly<Record<string, unknown>>;

const ofGroups = new Set(['group-generation', 'group-epoch', 'member-assigned']);
const mostNamed = 3;

export class Roles {
  readonly services = new Services();
  /** By partition. */
  readonly #leaders = new Map<string, string>();
  readonly #groups = new Map<string, Group>();

  /** Returns the machines whose roles it changes. */
  see(machine: string, seen: Seen): readonly string[] {
    const partition = seen.partition as string;
    const leader = this.#leaders.get(partition);
    if (seen.kind === 'leader-started') {
      this.#leaders.set(partition, machine);
      return leader === undefined ? [machine] : [leader, machine];
    }
    if (seen.kind === 'follower-started' && leader === machine) {
      this.#leaders.delete(partition);
      return [machine];
    }
    return ofGroups.has(seen.kind as string) ? this.#seeGroup(machine, seen) : [];
  }

  /** A process that has ended leads nothing; what it owned is its group's to say. */
  ended(machine: string): void {
    for (const [partition, leader] of this.#leaders)
      if (leader === machine) this.#leaders.delete(partition);
    for (const group of this.#groups.values())
      if (group.coordinator === machine) group.coordinator = '';
  }

  /** `leads orders-0, orders-3, coordinates billing`; null where it is nothing. */
  of(machine: string): string | null {
    const led = [...this.#leaders].filter(([, leader]) => leader === machine);
    const groups = [...this.#groups];
    const owned = this.services.all.has(machine)
      ? this.services.ownedBy(machine)
      : groups.flatMap(([, { members }]) =>
          [...members].flatMap(([id, has]) => (memberName(id) === machine ? has : [])),
        );
    const coordinated = groups.filter(([, { coordinator }]) => coordinator === machine);
    const names = (pairs: readonly (readonly [string, unknown])[]) => pairs.map(([name]) => name);
    return (
      [
        ...named('leads', names(led)),
        ...named('owns', owned),
        ...named('coordinates', names(coordinated)),
      ].join(', ') || null
    );
  }

  #seeGroup(machine: string, seen: Seen): readonly string[] {
    const name = seen.group as string;
    const group = this.#groups.get(name) ?? new Group();
    this.#groups.set(name, group);
    const before = [group.coordinator, ...group.members.keys()];
    group.observe(seen as unknown as Extract<GroupObservation, { group: string }>, machine);
    return [...new Set([...before, machine, ...group.members.keys()].map(memberName))];
  }
}

/** Partitions of the cluster's own topics are told only where there are no others. */
function named(verb: string, all: readonly string[]): string[] {
  const own = all.filter((name) => !name.startsWith('__'));
  const told = own.length > 0 ? own : all;
  if (told.length === 0) return [];
  return [
    `${verb} ${told.length > mostNamed ? `${told.length} ${verb === 'coordinates' ? 'groups' : 'partitions'}` : told.toSorted().join(', ')}`,
  ];
}
