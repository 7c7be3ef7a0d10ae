/** The settings of every client that is based on librdkafka. */
import { brokers, groupId, ifShort, isTransactional, machine, service } from '../settings.mjs';

export const common = { 'bootstrap.servers': brokers.join(), 'allow.auto.create.topics': false };

export const producerSettings = {
  ...common,
  // Pairs check only for loss, so their producers can leave idempotence off, as is the default.
  ...(!(service.variant && service.timeouts === 'default') && { 'enable.idempotence': true }),
  ...(isTransactional && { 'transactional.id': machine }),
  ...ifShort({ 'socket.timeout.ms': 10_000 }),
};

export const consumerSettings = {
  ...common,
  'group.id': groupId,
  'group.protocol': service.protocol,
  'enable.auto.commit': !isTransactional,
  ...(service.isStatic && { 'group.instance.id': machine }),
  ...(service.protocol === 'classic' && ifShort({ 'session.timeout.ms': 10_000 })),
  ...ifShort({ 'socket.timeout.ms': 15_000 }),
};

/** After a fatal error, a client does nothing more. */
export const isFatal = (error) => error.isFatal || error.fatal || error.code === -150;
