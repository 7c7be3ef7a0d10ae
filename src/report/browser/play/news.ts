/** What one should notice: leaders that move, replicas that fall behind, machines that go. */

import { eventOf, type ObservedRecord } from '../../cluster/service.ts';
import { memberName, shortened } from '../../format.ts';
import type { PageRecord } from '../record.ts';
import { observedInWords } from '../service-events.ts';

export interface Item {
  readonly atUs: number;
  readonly text: string;
  readonly isBad: boolean;
}

/** The same happens to several partitions at once: one line tells of them. */
interface Gathered {
  atUs: number;
  readonly key: string;
  readonly partitions: string[];
  readonly isBad: boolean;
  tell(partitions: string): string;
}

interface Known {
  readonly offset: number;
  readonly leader: number;
  readonly isr: readonly number[];
}

const togetherUs = 1_000_000;

export class News {
  readonly #items: Gathered[] = [];
  readonly #partitions = new Map<string, Known>();
  readonly #names = new Map<number, string>();
  readonly #generations = new Map<string, number>();
  readonly #away = new Set<string>();
  readonly #services = new Set<string>();
  #controller = '';
  #done = 0;

  /** Takes in what is new, and gives the newest items first. */
  upTo(records: readonly PageRecord[], most: number): Item[] {
    for (; this.#done < records.length; this.#done++) this.#see(records[this.#done]!);
    return this.#items
      .slice(-most)
      .reverse()
      .map(({ atUs, tell, partitions, isBad }) => ({
        atUs,
        text: tell(listed(partitions.toSorted())),
        isBad,
      }));
  }

  #see(record: PageRecord): void {
    const { atUs, machine } = record;
    if (record.is === 'process' && this.#isWatched(machine, record.change)) {
      const said = changes[record.change];
      const isBack = record.change === 'start' || record.change === 'resume';
      // All machines start once, which is no news.
      if (said !== undefined && isBack === this.#away.has(machine))
        this.#add(atUs, `${machine} ${said}`, !isBack, () => `${machine} ${said}`);
      if (isBack) this.#away.delete(machine);
      else this.#away.add(machine);
    }
    if (record.is === 'observed') this.#ofService(record);
    if (record.is !== 'observation') return;
    const { observation: seen } = record;
    this.#names.set(seen.node, machine);
    if (seen.kind === 'partition-committed') this.#committed(atUs, seen);
    else if (seen.kind === 'quorum-state' && seen.role === 'leader') this.#controls(atUs, machine);
    else if (seen.kind === 'group-generation') this.#rebalanced(atUs, seen);
  }

  /** The start and end of a service come from its observed events, which have the exit code. */
  #isWatched(machine: string, change: string): boolean {
    if (this.#services.has(machine)) return change === 'pause' || change === 'resume';
    return /^[bk]\d+$/.test(machine);
  }

  #ofService(record: ObservedRecord): void {
    const { atUs, machine } = record;
    const event = eventOf(record);
    if (event.is !== 'process' && event.is !== 'assignment' && event.is !== 'evicted') return;
    const text = `${machine} ${observedInWords(record)}`;
    if (event.is !== 'process') {
      this.#add(atUs, text, event.is === 'evicted', () => text);
      return;
    }
    if (event.step !== 'sigterm') this.#away.delete(machine);
    const isBad = event.step === 'killed' || (event.code ?? 0) !== 0;
    if (this.#services.has(machine)) this.#add(atUs, text, isBad, () => text);
    this.#services.add(machine);
  }

  #committed(atUs: number, seen: Readonly<Record<string, unknown>>): void {
    const { partition, ...now } = seen as unknown as Known & { partition: string };
    const before = this.#partitions.get(partition);
    if (partition.startsWith('__') || (before !== undefined && before.offset >= now.offset)) return;
    this.#partitions.set(partition, now);
    if (before === undefined) return;
    const name = (node: number): string => this.#names.get(node) ?? `node ${node}`;
    if (now.leader !== before.leader) {
      const [to, from] = [now.leader, before.leader].map((node) => (node < 0 ? '' : name(node)));
      const over = from === '' ? '' : ` instead of ${from}`;
      this.#add(
        atUs,
        `led ${to} ${from}`,
        to === '',
        (all) => (to === '' ? `no leader for ${all}` : `${to} leads ${all}${over}`),
        partition,
      );
    }
    for (const node of before.isr)
      if (!now.isr.includes(node))
        this.#add(
          atUs,
          `out ${node}`,
          true,
          (all) => `${name(node)} is out of sync for ${all}`,
          partition,
        );
    for (const node of now.isr)
      if (!before.isr.includes(node))
        this.#add(
          atUs,
          `in ${node}`,
          false,
          (all) => `${name(node)} is in sync again for ${all}`,
          partition,
        );
  }

  #controls(atUs: number, machine: string): void {
    if (machine === this.#controller) return;
    const isFirst = this.#controller === '';
    this.#controller = machine;
    if (!isFirst)
      this.#add(atUs, `controls ${machine}`, false, () => `${machine} is the controller now`);
  }

  #rebalanced(atUs: number, seen: Readonly<Record<string, unknown>>): void {
    const { group, generation, members } = seen as {
      group: string;
      generation: number;
      members: string[];
    };
    if (generation <= (this.#generations.get(group) ?? 0)) return;
    this.#generations.set(group, generation);
    const who = listed(members.map(memberName));
    this.#add(
      atUs,
      `group ${group}`,
      false,
      () => `group ${group} rebalances: ${who || 'no members'}`,
    );
  }

  #add(
    atUs: number,
    key: string,
    isBad: boolean,
    tell: (partitions: string) => string,
    partition: string | null = null,
  ): void {
    const open = this.#items.findLast((item) => item.key === key && atUs - item.atUs < togetherUs);
    if (open === undefined || partition === null) {
      this.#items.push({
        atUs,
        key,
        isBad,
        tell,
        partitions: partition === null ? [] : [partition],
      });
      return;
    }
    if (!open.partitions.includes(partition)) open.partitions.push(partition);
  }
}

const changes: Readonly<Record<string, string>> = {
  crash: 'is down',
  'power loss': 'has lost power',
  pause: 'is paused',
  resume: 'resumes',
  start: 'is back',
};

function listed(all: readonly string[]): string {
  const names = shortened(all);
  if (names.length < 2) return names[0] ?? '';
  return `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
}
