/** The simulated producer and consumer group for the given client settings. */
import type { GroupWorkload } from '../../kafka-suite/config/group.ts';
import type { Workload } from '../../kafka-suite/config/workload.ts';
import { invalid } from '../files/entry.ts';
import type { GivenSettings } from './given.ts';

const hourMs = 3_600_000;
const inFlight = 'max.in.flight.requests.per.connection';

export interface Producer {
  readonly fields: Partial<Workload>;
  /** The simulated producer always retries, so it cannot show what happens without retries. */
  readonly retries: boolean;
}

export function producerOf(given: GivenSettings): Producer {
  const transactional = given.find('producer', 'transactional.id');
  if (transactional?.value)
    throw invalid(
      transactional.entry,
      'transactions are not modelled: to audit plain writes, add --set transactional.id= ' +
        '--set enable.idempotence=true',
    );
  given.leaveOut('producer', 'transactional.id', 'it is empty');
  const isLibrdkafka = given.usesLibrdkafka('producer');
  const acks = given.value<Workload['acks']>('producer', 'acks') ?? 'all';
  const retries = given.value('producer', 'retries') !== 0;
  const idempotent = isIdempotent(given, isLibrdkafka);
  given.leaveOut('producer', 'retries', 'the producer retries until delivery.timeout.ms');
  const lingerMs = given.within('producer', 'linger.ms', 5, 0, 60_000);
  const request = given.within('producer', 'request.timeout.ms', 30_000, 100, hourMs / 2);
  const fallback = Math.max(isLibrdkafka ? 300_000 : 120_000, lingerMs + request);
  // For librdkafka, 0 means no limit.
  const deliveryTimeoutMs =
    isLibrdkafka && given.value('producer', 'delivery.timeout.ms') === 0
      ? hourMs
      : given.within('producer', 'delivery.timeout.ms', fallback, lingerMs + 200, hourMs);
  const fields = {
    ...{ acks, idempotent, lingerMs, deliveryTimeoutMs },
    // librdkafka allows a request timeout above the delivery timeout, which then comes first.
    requestTimeoutMs: isLibrdkafka ? Math.min(request, deliveryTimeoutMs - lingerMs) : request,
    maxInFlight: given.within('producer', inFlight, 5, 1, 5),
    compression: given.value<Workload['compression']>('producer', 'compression.type') ?? 'none',
  };
  return { fields, retries };
}

/** Java enables idempotence unless another setting conflicts with it (KIP-679). */
function isIdempotent(given: GivenSettings, isLibrdkafka: boolean): boolean {
  const stated = given.find('producer', 'enable.idempotence');
  const demand = stated?.value === true ? stated : undefined;
  const conflict = [
    given.find('producer', 'acks'),
    given.find('producer', 'retries'),
    given.find('producer', inFlight),
  ].find((one) => {
    if (one?.name === 'acks') return one.value !== 'all';
    return one?.name === 'retries' ? one.value === 0 : Number(one?.value) > 5;
  });
  if (demand !== undefined && conflict !== undefined)
    throw invalid(
      demand.entry,
      `it conflicts with ${conflict.name}=${conflict.value} (${conflict.source}): idempotence ` +
        'needs acks=all, retries above 0 and at most 5 requests in flight',
    );
  if (stated !== undefined) return demand !== undefined;
  if (conflict !== undefined && !isLibrdkafka)
    given.assumptions.push(`${conflict.name}=${conflict.value} turns idempotence off.`);
  return conflict === undefined && !isLibrdkafka;
}

export function groupOf(given: GivenSettings): Partial<GroupWorkload> {
  if (given.value('consumer', 'auto.offset.reset') === 'other')
    given.leaveOut('consumer', 'auto.offset.reset', 'it is simulated as latest');
  const strategy = 'partition.assignment.strategy';
  if (given.value<string>('consumer', strategy)?.includes('custom'))
    given.leaveOut('consumer', strategy, 'custom assignors are not simulated');
  const assignors = given.value<string>('consumer', strategy)?.split(',');
  return {
    commits: commitsOf(given),
    ...(assignors && { assignors: assignors as GroupWorkload['assignors'] }),
    protocol: given.value<GroupWorkload['protocol']>('consumer', 'group.protocol') ?? 'classic',
    static: given.value<boolean>('consumer', 'group.instance.id') ?? false,
    autoOffsetReset: given.value<'earliest'>('consumer', 'auto.offset.reset') ?? 'latest',
    commitEveryMs: given.within('consumer', 'auto.commit.interval.ms', 5_000, 100, 30_000),
    sessionTimeoutMs: given.within('consumer', 'session.timeout.ms', 45_000, 10, hourMs),
    heartbeatIntervalMs: given.within('consumer', 'heartbeat.interval.ms', 3_000, 10, hourMs),
    maxPollIntervalMs: given.within('consumer', 'max.poll.interval.ms', 300_000, 1_000, hourMs),
    maxPollRecords: given.within('consumer', 'max.poll.records', 500, 1, 10_000),
  };
}

function commitsOf(given: GivenSettings): GroupWorkload['commits'] {
  const isLibrdkafka = given.usesLibrdkafka('consumer');
  if (given.value('consumer', 'enable.auto.commit') === false) {
    given.assumptions.push('The application commits offsets after it has processed the records.');
    return 'after';
  }
  if (isLibrdkafka && given.value('consumer', 'enable.auto.offset.store') !== false) {
    given.assumptions.push(
      'librdkafka can commit a record before it is processed. A crashing consumer has done so.',
    );
    return 'before';
  }
  given.assumptions.push('The application processes all records of a poll before the next poll.');
  return 'auto';
}
