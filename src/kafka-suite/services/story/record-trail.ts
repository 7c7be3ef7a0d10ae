/** Finds what one service did with one record: its deliveries, and the commit that passed it. */
import type { Micros, Offset } from '../../../base/ids.ts';
import { secondsToMicros } from '../../../base/time.ts';
import type { CommitEvent, DeliveryEvent, EventOrigin } from '../../history/observed.ts';
import type { ServiceStep } from '../../history/steps.ts';
import type { Disturbance, ServiceContext } from '../context.ts';
import type { ServiceProcess } from '../observe/processes.ts';
import type { Story } from './story.ts';

export const isSameProcess = (one: EventOrigin, other: EventOrigin): boolean =>
  one.machine === other.machine && one.incarnation === other.incarnation;

/** Whether the coordinator stored it, even if its response was lost. */
export const isStored = ({ respondedUs, error }: CommitEvent): boolean =>
  respondedUs >= 0 && error === null;

/** A commit in a transaction counts only if the transaction commits. */
function tookEffect({ observer }: ServiceContext, commit: CommitEvent): boolean {
  const { transactionalId, respondedUs } = commit;
  if (!isStored(commit) || transactionalId === null) return isStored(commit);
  const transaction = observer.transactions.all.findLast(
    ({ begin }) => begin.transactionalId === transactionalId && begin.atUs <= respondedUs,
  );
  return transaction?.end?.step === 'commit';
}

/** Requests to a broker can fail for this long after its fault has ended. */
const brokerAftermathUs = secondsToMicros(10);

const endsProcess = /crash|restart|power-loss/;

export class RecordTrail {
  readonly deliveries: DeliveryEvent[];
  /** The first delivery of later offsets that does not include the record. */
  readonly resumed: DeliveryEvent | undefined;
  /** The first commit of a later offset. */
  readonly commit: CommitEvent | undefined;
  readonly #context: ServiceContext;
  readonly #partition: string;
  readonly #offset: Offset;

  constructor(context: ServiceContext, service: string, partition: string, offset: Offset) {
    this.#context = context;
    this.#partition = partition;
    this.#offset = offset;
    const { observed } = context.history;
    const isIts = (event: DeliveryEvent | CommitEvent): boolean =>
      event.partition === partition && this.processOf(event)?.service === service;
    const all = observed.of('delivery').filter(isIts);
    this.deliveries = all.filter(({ from, to }) => from <= offset && offset < to);
    const last = this.deliveries.at(-1);
    this.resumed = all.find(
      (one) => one.from > offset && (!last || (one.atUs > last.atUs && !isSameProcess(one, last))),
    );
    const commits = observed.of('commit').filter(isIts);
    this.commit = commits.find((one) => one.offset > offset && tookEffect(context, one));
  }

  processOf(event: EventOrigin): ServiceProcess | undefined {
    return this.#context.observer.processes.of(event);
  }

  /** The last delivery to the process of `event`, before it. */
  deliveryBefore(event: EventOrigin): DeliveryEvent | undefined {
    const before = this.deliveries.filter(({ atUs }) => atUs <= event.atUs);
    return before.findLast((one) => isSameProcess(one, event)) ?? before.at(-1);
  }

  tellDelivery(story: Story, delivery: DeliveryEvent | undefined): ServiceStep | undefined {
    if (delivery === undefined) return undefined;
    const times = this.deliveries.indexOf(delivery) + 1;
    const facts = { partition: this.#partition, offset: this.#offset, times };
    return story.add(delivery, { did: 'receive', ...facts });
  }

  tellResumed(story: Story): ServiceStep | undefined {
    const { resumed } = this;
    if (resumed === undefined) return undefined;
    return story.add(resumed, { did: 'resume', partition: this.#partition, offset: resumed.from });
  }

  /**
   * Tells what interrupted the process of `event` until `toUs`: its end, an eviction or a fault.
   */
  tellInterruption(story: Story, event: EventOrigin, toUs: Micros): ServiceStep | undefined {
    const interrupted = this.processOf(event);
    if (interrupted === undefined) return undefined;
    const { end, machine } = interrupted;
    if (end !== null && end.atUs <= toUs) return story.end(interrupted);
    const faults = this.#context.disturbances(event.atUs, toUs);
    const own = faults.find(({ machines }) => machines.includes(machine));
    const fault = own ?? this.faultOnSends(event, toUs) ?? faults[0];
    const step = fault === undefined ? undefined : story.fault(fault, own && machine);
    return this.tellEviction(story, event, toUs) ?? step;
  }

  /** A fault that could make the sends of `event`'s machine fail, from then until `toUs`. */
  faultOnSends(event: EventOrigin, toUs: Micros): Disturbance | undefined {
    const { disturbances, observer } = this.#context;
    return disturbances(event.atUs - brokerAftermathUs, toUs).findLast(
      ({ kind, machines, toUs: endUs }) => {
        if (observer.processes.on(machines[0]!).length === 0) return true;
        return machines.includes(event.machine) && endUs >= event.atUs && !endsProcess.test(kind);
      },
    );
  }

  tellEviction(story: Story, event: EventOrigin, toUs: Micros): ServiceStep | undefined {
    const evicted = this.#context.history.observed
      .of('evicted')
      .find((one) => isSameProcess(one, event) && one.atUs >= event.atUs && one.atUs <= toUs);
    if (evicted === undefined) return undefined;
    const { group, machine, atUs } = evicted;
    const sessionTimeoutMs = this.processOf(event)?.groups.get(group)?.sessionTimeoutMs ?? 0;
    return story.add({ machine, atUs }, { did: 'evicted', group, sessionTimeoutMs });
  }
}
