/**
 * When a group's processing guarantee resumes in a recreated topic: at its first commit of records
 * that it polled after it last used the previous topic of that name.
 */
import type { Micros, Offset } from '../../../../base/ids.ts';
import type { History } from '../../../history/history.ts';
import { isSuccessor } from '../../../model/incarnations.ts';

/** The guarantee covers the records from `offset` on, from `atUs` on. */
export interface Resumption {
  readonly atUs: Micros;
  readonly offset: Offset;
}

/** One group in one partition of a recreated topic. */
export class Recreated {
  readonly #history: History;
  readonly #group: string;
  readonly #partition: string;
  /** When members used a previous topic, or started or stopped owning one, in order. */
  readonly #usesUs: Micros[];
  readonly #resumptions = new Map<Micros, Resumption | null>();

  constructor(history: History, group: string, partition: string) {
    this.#history = history;
    this.#group = group;
    this.#partition = partition;
    const { commits, ownership, processed, starts } = history.groups;
    const isOld = (name: string): boolean => isSuccessor(partition, name);
    const uses = [
      ...[...history.polls, ...processed, ...starts].filter((one) => isOld(one.partition)),
      ...ownership.filter(({ partitions }) => partitions.some(isOld)),
      ...commits
        .filter(({ offsets }) => offsets.some((one) => isOld(one.partition)))
        .flatMap(({ completedUs, invokedUs, stay }) =>
          [invokedUs, completedUs].map((atUs) => ({ stay, atUs })),
        ),
    ];
    this.#usesUs = uses
      .filter(({ stay }) => this.#isOwn(stay))
      .map(({ atUs }) => atUs)
      .sort((a, b) => a - b);
  }

  /** Null if the guarantee had not resumed by then. */
  resumption(atUs: Micros): Resumption | null {
    const usedUs = this.#usesUs.findLast((one) => one <= atUs) ?? -1;
    if (!this.#resumptions.has(usedUs)) this.#resumptions.set(usedUs, this.#after(usedUs));
    const found = this.#resumptions.get(usedUs)!;
    return found !== null && found.atUs <= atUs ? found : null;
  }

  #isOwn(stay: number | null): boolean {
    return stay !== null && this.#history.groups.stays[stay]!.group === this.#group;
  }

  #after(usedUs: Micros): Resumption | null {
    const polls = this.#history.polls.filter(
      ({ partition, stay }) => partition === this.#partition && this.#isOwn(stay),
    );
    for (const { completedUs, invokedUs, offsets, outcome, stay } of this.#history.groups.commits) {
      const own = offsets.find(({ partition }) => partition === this.#partition);
      if (own === undefined || outcome !== 'ok' || invokedUs <= usedUs) continue; // no case
      const isPolled = polls.some(
        (one) =>
          one.stay === stay &&
          one.atUs > usedUs &&
          one.atUs <= invokedUs &&
          one.offsets.at(-1) === own.offset - 1,
      );
      if (!isPolled) continue; // no case
      const polled = polls.filter((one) => one.atUs <= completedUs);
      const offset = polled.reduce((end, one) => Math.max(end, (one.offsets.at(-1) ?? -1) + 1), 0);
      return { atUs: completedUs, offset };
    }
    return null;
  }
}
