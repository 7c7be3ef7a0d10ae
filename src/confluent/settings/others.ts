/** The settings of librdkafka that the binding knows and does not honour. */
import { flag, int32, integer, oneOf, type Setting, someOf, text } from './kinds.ts';

export interface SettingGroup {
  /**
   * For a value other than the default. `rejected` throws. `reported` is accepted and named in the
   * result. `no effect` cannot change the records, offsets or errors that a service gets.
   */
  readonly treatment: 'rejected' | 'reported' | 'no effect';
  readonly note: string;
  readonly settings: Readonly<Record<string, Setting>>;
}

export const otherGlobalSettings: readonly SettingGroup[] = [
  {
    treatment: 'rejected',
    note: 'supply tokens with `oauthbearer_token_refresh_cb`',
    settings: {
      'sasl.oauthbearer.method': oneOf('default', 'oidc'),
      'enable.sasl.oauthbearer.unsecure.jwt': flag(false),
    },
  },
  {
    treatment: 'rejected',
    note: 'remove it for the simulation',
    settings: {
      'topic.blacklist': text(),
      'plugin.library.paths': text(),
      'group.protocol.type': text('consumer'),
      'offset.store.method': oneOf('broker', 'none', 'file'),
      'enable.gapless.guarantee': flag(false),
      'metadata.recovery.strategy': oneOf('rebootstrap', 'none'),
      'test.mock.num.brokers': integer(0, 0, 10_000),
    },
  },
  {
    treatment: 'reported',
    note: 'no statistics are emitted',
    settings: {
      'statistics.interval.ms': integer(0, 0, 86_400_000),
    },
  },
  {
    treatment: 'reported',
    note: 'connections and retries follow the rules of the simulated client',
    settings: {
      'connections.max.idle.ms': integer(0, 0, int32),
      'socket.max.fails': integer(1, 0, 1_000_000),
      'metadata.max.age.ms': integer(900_000, 1, 86_400_000),
      'topic.metadata.refresh.fast.interval.ms': integer(100, 1, 60_000),
      'metadata.recovery.rebootstrap.trigger.ms': integer(300_000, 0, int32),
      'coordinator.query.interval.ms': integer(600_000, 1, 3_600_000),
      'fetch.error.backoff.ms': integer(500, 0, 300_000),
      'receive.message.max.bytes': integer(100_000_000, 1000, int32),
      'queue.buffering.backpressure.threshold': integer(1, 1, 1_000_000),
    },
  },
  {
    treatment: 'reported',
    note: 'one fetch response is buffered for each partition',
    settings: {
      'queued.min.messages': integer(100_000, 1, 10_000_000),
      'queued.max.messages.kbytes': integer(65_536, 1, 2_097_151),
      'fetch.queue.backoff.ms': integer(1000, 0, 300_000),
    },
  },
  {
    treatment: 'no effect',
    note: 'simulated connections are not encrypted',
    settings: {
      'ssl.cipher.suites': text(),
      'ssl.curves.list': text(),
      'ssl.sigalgs.list': text(),
      'ssl.key.location': text(),
      'ssl.key.password': text(),
      'ssl.key.pem': text(),
      'ssl.certificate.location': text(),
      'ssl.certificate.pem': text(),
      'ssl.ca.location': text(),
      'ssl.ca.pem': text(),
      'ssl.ca.certificate.stores': text('Root'),
      'ssl.crl.location': text(),
      'ssl.keystore.location': text(),
      'ssl.keystore.password': text(),
      'ssl.providers': text(),
      'ssl.engine.location': text(),
      'ssl.engine.id': text('dynamic'),
      'ssl.endpoint.identification.algorithm': oneOf('https', 'none'),
      'enable.ssl.certificate.verification': flag(true),
    },
  },
  {
    treatment: 'no effect',
    note: 'it belongs to Kerberos or OIDC, which are rejected',
    settings: {
      'sasl.kerberos.service.name': text('kafka'),
      'sasl.kerberos.principal': text('kafkaclient'),
      'sasl.kerberos.kinit.cmd': text(),
      'sasl.kerberos.keytab': text(),
      'sasl.kerberos.min.time.before.relogin': integer(60_000, 0, 86_400_000),
      'sasl.oauthbearer.client.id': text(),
      'sasl.oauthbearer.client.secret': text(),
      'sasl.oauthbearer.scope': text(),
      'sasl.oauthbearer.extensions': text(),
      'sasl.oauthbearer.token.endpoint.url': text(),
      'sasl.oauthbearer.sub.claim.name': text('sub'),
      'sasl.oauthbearer.grant.type': oneOf(
        'client_credentials',
        'urn:ietf:params:oauth:grant-type:jwt-bearer',
      ),
      'sasl.oauthbearer.assertion.algorithm': oneOf('RS256', 'ES256'),
      'sasl.oauthbearer.assertion.private.key.file': text(),
      'sasl.oauthbearer.assertion.private.key.passphrase': text(),
      'sasl.oauthbearer.assertion.private.key.pem': text(),
      'sasl.oauthbearer.assertion.file': text(),
      'sasl.oauthbearer.assertion.claim.aud': text(),
      'sasl.oauthbearer.assertion.claim.exp.seconds': integer(300, 1, int32),
      'sasl.oauthbearer.assertion.claim.iss': text(),
      'sasl.oauthbearer.assertion.claim.jti.include': flag(false),
      'sasl.oauthbearer.assertion.claim.nbf.seconds': integer(60, 0, int32),
      'sasl.oauthbearer.assertion.claim.sub': text(),
      'sasl.oauthbearer.assertion.jwt.template.file': text(),
      'sasl.oauthbearer.metadata.authentication.type': oneOf('none', 'azure_imds', 'aws_iam'),
      'https.ca.location': text(),
      'https.ca.pem': text(),
    },
  },
  {
    treatment: 'no effect',
    note: 'librdkafka is not there to write logs or telemetry',
    settings: {
      debug: someOf(
        'generic broker topic metadata feature queue msg protocol cgrp security fetch interceptor plugin consumer admin eos mock assignor conf telemetry all',
      ),
      log_level: integer(6, 0, 7),
      'log.queue': flag(false),
      'log.thread.name': flag(true),
      'log.connection.close': flag(true),
      'enable.metrics.push': flag(true),
      'client.software.name': text(),
      'client.software.version': text(),
    },
  },
  {
    treatment: 'no effect',
    note: 'it tunes sockets, DNS, threads or memory of a real machine',
    settings: {
      'socket.blocking.max.ms': integer(1000, 1, 60_000),
      'socket.send.buffer.bytes': integer(0, 0, 100_000_000),
      'socket.receive.buffer.bytes': integer(0, 0, 100_000_000),
      'socket.keepalive.enable': flag(false),
      'socket.nagle.disable': flag(true),
      'broker.address.ttl': integer(1000, 0, 86_400_000),
      'broker.address.family': oneOf('any', 'v4', 'v6'),
      'client.dns.lookup': oneOf('use_all_dns_ips', 'resolve_canonical_bootstrap_servers_only'),
      'message.copy.max.bytes': integer(65_535, 0, 1_000_000_000),
      'internal.termination.signal': integer(0, 0, 128),
      'enable.random.seed': flag(true),
      enabled_events: integer(0, 0, int32),
      'builtin.features': text(),
      'enable.sparse.connections': flag(true),
      'topic.metadata.refresh.sparse': flag(true),
    },
  },
  {
    treatment: 'no effect',
    note: 'it is deprecated, or applies only to old brokers or share consumers',
    settings: {
      'api.version.request': flag(true),
      'api.version.fallback.ms': integer(0, 0, 604_800_000),
      'broker.version.fallback': text('0.10.0'),
      'topic.metadata.refresh.fast.cnt': integer(10, 0, 1000),
      'reconnect.backoff.jitter.ms': integer(0, 0, 3_600_000),
      'metadata.request.timeout.ms': integer(10, 10, 900_000),
      'max.poll.records': integer(500, 1, int32),
      'share.acknowledgement.mode': text('implicit'),
    },
  },
];

export const otherTopicSettings: readonly SettingGroup[] = [
  {
    treatment: 'rejected',
    note: 'remove it for the simulation',
    settings: {
      'queuing.strategy': oneOf('fifo', 'lifo'),
      'offset.store.method': oneOf('broker', 'file'),
    },
  },
  {
    treatment: 'no effect',
    note: 'the default level is used, and consumers get the same records',
    settings: {
      'compression.level': integer(-1, -1, 12),
    },
  },
  {
    treatment: 'no effect',
    note: 'as a topic setting, it applies only to the legacy consumer, or is deprecated',
    settings: {
      'produce.offset.report': flag(false),
      'auto.commit.enable': flag(true),
      'auto.commit.interval.ms': integer(60_000, 10, 86_400_000),
      'offset.store.path': text('.'),
      'offset.store.sync.interval.ms': integer(-1, -1, 86_400_000),
      'consume.callback.max.messages': integer(0, 0, 1_000_000),
    },
  },
];

/** Properties that only C code can set. */
export const pointerSettings: readonly string[] = `
  background_event_cb closesocket_cb connect_cb consume_cb default_topic_conf dr_cb dr_msg_cb
  error_cb interceptors log_cb msg_order_cmp oauthbearer_token_refresh_cb offset_commit_cb
  opaque open_cb partitioner_cb rebalance_cb resolve_cb socket_cb ssl.certificate.verify_cb
  ssl_ca ssl_certificate ssl_engine_callback_data ssl_key stats_cb throttle_cb`
  .trim()
  .split(/\s+/);
