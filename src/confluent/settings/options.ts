/**
 * Turns librdkafka's settings into options of our client. Some defaults depend on other settings,
 * and some combinations are errors, which librdkafka reports when the client connects.
 */
import { msToMicros } from '../../base/time.ts';
import type { Address } from '../../host/network.ts';
import type { ConsumerOptions } from '../../kafka/client/consume/consumer-types.ts';
import type { Assignor } from '../../kafka/client/group/assign/assignor.ts';
import { assignors } from '../../kafka/client/group/assign/assignors.ts';
import type { MemberSettings } from '../../kafka/client/group/member/membership.ts';
import type { ProducerOptions } from '../../kafka/client/produce/producer-types.ts';
import { clientRules } from '../../kafka/client/rules.ts';
import type { ClientOptions } from '../../kafka/client/settings.ts';
import type { TransactionVerdict } from '../../kafka/client/transact/transaction-rules.ts';
import { codes, Failure } from '../errors.ts';
import { int32 } from './kinds.ts';
import type { Settings } from './settings.ts';

export type Role = 'producer' | 'consumer';

function check(condition: boolean, message: string): void {
  if (!condition) throw new Failure(codes.state, message);
}

const isTransactional = ({ global }: Settings): boolean => global.isGiven('transactional.id');

function socketTimeoutMs(settings: Settings): number {
  const { values } = settings.global;
  if (!isTransactional(settings) || settings.global.isGiven('socket.timeout.ms'))
    return values['socket.timeout.ms'];
  return Math.max(values['transaction.timeout.ms'] - 100, 900);
}

function addressOf(entry: string): Address {
  const [, host = '', port = '9092'] = /^(?:\w+:\/\/)?\[?(.*?)\]?(?::(\d+))?\/?$/s.exec(entry)!;
  return { host: host || 'localhost', port: Number(port) };
}

/** The binding decides which errors are fatal, so our client must stay able to abort. */
const checkTransactionError = (code: number): TransactionVerdict =>
  clientRules.checkTransactionError(code) === 'passes' ? 'passes' : 'abortable';

export function clientOptions(settings: Settings, role: Role): Omit<ClientOptions, 'host'> {
  const { global } = settings;
  const { values } = global;
  check(
    values['reconnect.backoff.max.ms'] >= values['reconnect.backoff.ms'],
    '`reconnect.backoff.max.ms` must be >= `reconnect.backoff.ms`',
  );
  const refreshMs = values['topic.metadata.refresh.interval.ms'];
  const requestTimeoutMs = socketTimeoutMs(settings);
  return {
    clientId: values['client.id'],
    bootstrap: (values['metadata.broker.list'].match(/[^\s,]+/g) ?? []).map(addressOf),
    requestTimeoutMs,
    connectTimeoutMs: values['socket.connection.setup.timeout.ms'],
    metadataMaxAgeMs: refreshMs > 0 ? refreshMs : int32,
    metadataTimeoutMs: Math.min(requestTimeoutMs, values['api.version.request.timeout.ms']),
    retryBackoffMs: values['retry.backoff.ms'],
    retryBackoffMaxMs: values['retry.backoff.max.ms'],
    // Without a pause, a client whose broker is down would keep the simulation busy.
    reconnectBackoffMs: Math.max(10, values['reconnect.backoff.ms']),
    reconnectBackoffMaxMs: Math.max(10, values['reconnect.backoff.max.ms']),
    allowAutoTopicCreation: global.isGiven('allow.auto.create.topics')
      ? values['allow.auto.create.topics']
      : role === 'producer',
    rules: { ...clientRules, checkTransactionError },
  };
}

function checkIdempotent({ global, topic }: Settings): void {
  const { values } = global;
  const when = 'when `enable.idempotence` is true';
  const inFlight = 'max.in.flight.requests.per.connection';
  check(
    !global.isGiven(inFlight) || values[inFlight] <= 5,
    `\`max.in.flight\` must be set <= 5 ${when}`,
  );
  check(values['message.send.max.retries'] >= 1, `\`retries\` must be set >= 1 ${when}`);
  check(topic.values['request.required.acks'] === -1, `\`acks\` must be set to \`all\` ${when}`);
}

function messageTimeoutMs(settings: Settings): number {
  const { global, topic } = settings;
  const givenMs = topic.values['message.timeout.ms'];
  if (!isTransactional(settings)) return givenMs;
  const limitMs = global.values['transaction.timeout.ms'];
  check(
    global.values['enable.idempotence'] || !global.isGiven('enable.idempotence'),
    '`transactional.id` requires `enable.idempotence=true`',
  );
  check(
    socketTimeoutMs(settings) <= limitMs + 100,
    '`socket.timeout.ms` must be set <= `transaction.timeout.ms` + 100',
  );
  if (!topic.isGiven('message.timeout.ms')) return limitMs;
  check(givenMs <= limitMs, '`message.timeout.ms` must be set <= `transaction.timeout.ms`');
  return givenMs;
}

export type FullProducerOptions = ProducerOptions & { readonly deliveryTimeoutMs: number };

export function producerOptions(settings: Settings): FullProducerOptions {
  const { global, topic } = settings;
  const { values } = global;
  const deliveryTimeoutMs = messageTimeoutMs(settings) || int32;
  const idempotent = values['enable.idempotence'] || isTransactional(settings);
  if (idempotent) checkIdempotent(settings);
  const wantedLingerMs = values['queue.buffering.max.ms'];
  check(
    wantedLingerMs < deliveryTimeoutMs || !global.isGiven('queue.buffering.max.ms'),
    '`message.timeout.ms` must be greater than `linger.ms`',
  );
  const lingerMs = Math.min(Math.round(wantedLingerMs), deliveryTimeoutMs - 1);
  const acks = topic.values['request.required.acks'];
  const codec = topic.values['compression.codec'];
  return {
    acks: acks === 0 || acks === 1 ? acks : 'all',
    idempotent,
    lingerMs,
    batchBytes: Math.min(values['batch.size'], values['message.max.bytes']),
    batchRecords: values['batch.num.messages'],
    requestBatches: 1,
    // The binding applies librdkafka's limits itself, before a record gets here.
    maxRequestBytes: int32,
    bufferBytes: Number.MAX_SAFE_INTEGER,
    maxInFlight: Math.min(values['max.in.flight.requests.per.connection'], idempotent ? 5 : int32),
    retries: values['message.send.max.retries'],
    countsLeaderErrors: false,
    splitsBatches: false,
    retryBackoffMs: values['retry.backoff.ms'],
    retryBackoffMaxMs: values['retry.backoff.max.ms'],
    requestTimeoutMs: Math.min(socketTimeoutMs(settings), deliveryTimeoutMs - lingerMs),
    ackTimeoutMs: topic.values['request.timeout.ms'],
    deliveryTimeoutMs,
    maxBlockMs: int32,
    compression: codec === 'inherit' ? values['compression.codec'] : codec,
  };
}

const resets = {
  ...{ smallest: 'earliest', earliest: 'earliest', beginning: 'earliest' },
  ...{ largest: 'latest', latest: 'latest', end: 'latest', error: 'none' },
} as Record<string, 'earliest' | 'latest' | 'none'>;

export function consumerOptions({ global, topic }: Settings): ConsumerOptions {
  const { values } = global;
  const minBytes = values['fetch.min.bytes'];
  check(
    minBytes >= 1 && minBytes <= 100_000_000,
    'Configuration property "fetch.min.bytes" value is outside allowed range 1..100000000',
  );
  check(
    !global.isGiven('fetch.max.bytes') || values['fetch.max.bytes'] >= values['message.max.bytes'],
    '`fetch.max.bytes` must be >= `message.max.bytes`',
  );
  return {
    isolation: values['isolation.level'],
    autoOffsetReset: resets[topic.values['auto.offset.reset']]!,
    maxWaitMs: values['fetch.wait.max.ms'],
    minBytes,
    maxBytes: Math.max(values['fetch.max.bytes'], values['message.max.bytes']),
    maxPartitionBytes: values['fetch.message.max.bytes'],
    checkCrcs: values['check.crcs'],
    clientRack: values['client.rack'],
  };
}

export function memberSettings(settings: Settings): MemberSettings {
  const { global } = settings;
  const { values } = global;
  check(values['group.id'] !== '', '"group.id" must be configured');
  if (values['group.protocol'] === 'classic') {
    check(
      values['max.poll.interval.ms'] >= values['session.timeout.ms'],
      '`max.poll.interval.ms`must be >= `session.timeout.ms`',
    );
  } else {
    const unsupported = 'is not supported for `group.protocol=consumer`';
    for (const name of ['session.timeout.ms', 'heartbeat.interval.ms'] as const) {
      const message = `\`${name}\` ${unsupported} or share consumer. It is defined broker side`;
      check(!global.isGiven(name), message);
    }
    check(
      !global.isGiven('partition.assignment.strategy'),
      `\`partition.assignment.strategy\` ${unsupported}. Use \`group.remote.assignor\` instead`,
    );
  }
  return {
    groupId: values['group.id'],
    instanceId: values['group.instance.id'] || null,
    rack: values['client.rack'] || null,
    sessionTimeoutUs: msToMicros(values['session.timeout.ms']),
    heartbeatIntervalUs: msToMicros(values['heartbeat.interval.ms']),
    maxPollIntervalUs: msToMicros(values['max.poll.interval.ms']),
    requestTimeoutUs: msToMicros(socketTimeoutMs(settings)),
    rules: clientRules,
  };
}

export function assignorsOf({ global }: Settings): Assignor[] {
  const list = global.values['partition.assignment.strategy'];
  const chosen = (list.match(/[^\s,]+/g) ?? ['']).map((name) => {
    if (name === 'range' || name === 'roundrobin' || name === 'cooperative-sticky')
      return assignors[name];
    throw new Failure(codes.state, `Unsupported partition.assignment.strategy: ${name}`);
  });
  check(
    chosen.every(({ protocol }) => protocol === chosen[0]!.protocol),
    `All partition.assignment.strategy (${list}) assignors must have the same protocol type, ` +
      'online migration between assignors with different protocol types is not supported',
  );
  return chosen;
}
