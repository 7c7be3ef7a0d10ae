/** The rate of writes over time, and of the records that services receive and produce. */
import { eventOf, isOfService, type ObservedRecord } from '../../cluster/service.ts';
import type { PageRecord } from '../record.ts';

const bucketUs = 500_000;

/** One value for each half second. Rates are per second. */
export interface Curves {
  /** When the half second ends. */
  readonly atUs: readonly number[];
  /** Acknowledged Produce requests of the built-in workload, and records of the load. */
  readonly answered: readonly number[];
  /** Writes of any client that were rejected or got no response. */
  readonly failed: readonly number[];
  /** Records of services. */
  readonly received: readonly number[];
  readonly produced: readonly number[];
}

export class Traffic {
  readonly #curves: Record<keyof Curves, number[]> = {
    atUs: [],
    answered: [],
    failed: [],
    received: [],
    produced: [],
  };
  /** Machines whose writes are counted from observed events, and so not from their requests. */
  readonly #observed = new Set<string>();
  readonly #services = new Set<string>();
  #done = 0;

  /** With all records taken in; the last half second is under way. */
  upTo(records: readonly PageRecord[]): Curves {
    for (; this.#done < records.length; this.#done++) this.#see(records[this.#done]!);
    return this.#curves;
  }

  #see(record: PageRecord): void {
    const { atUs, answered, failed, received, produced } = this.#curves;
    while (atUs.length <= Math.floor(record.atUs / bucketUs)) {
      atUs.push((atUs.length + 1) * bucketUs);
      for (const rate of [answered, failed, received, produced]) rate.push(0);
    }
    if (record.is === 'observed') this.#seeObserved(record);
    if (record.is !== 'rpc' || record.api !== 'Produce' || this.#observed.has(record.machine))
      return;
    const isGood = record.step === 'heard' && record.errors.length === 0;
    if (isGood) this.#count('answered', record, 1);
    else if (record.step === 'heard' || record.step === 'failed') this.#count('failed', record, 1);
  }

  #seeObserved(record: ObservedRecord): void {
    const event = eventOf(record);
    this.#observed.add(record.machine);
    if (isOfService(record)) this.#services.add(record.machine);
    const isService = this.#services.has(record.machine);
    if (event.is === 'delivery' && isService) this.#count('received', record, event.count);
    if (event.is !== 'produce') return;
    const isGood = event.outcome === 'acknowledged' || event.acks === 0;
    this.#count(isGood ? (isService ? 'produced' : 'answered') : 'failed', record, event.count);
  }

  #count(curve: Exclude<keyof Curves, 'atUs'>, { atUs }: PageRecord, count: number): void {
    this.#curves[curve][Math.floor(atUs / bucketUs)]! += (count * 1e6) / bucketUs;
  }
}
