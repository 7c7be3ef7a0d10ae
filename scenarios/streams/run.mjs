import { KafkaStreams } from 'ordeal/streams';

/** Runs a topology until SIGTERM. */
export async function run(applicationId, builder) {
  const app = new KafkaStreams(builder.build(), {
    applicationId,
    brokers: process.env.BROKERS.split(','),
    processingGuarantee: process.env.GUARANTEE ?? 'exactly_once_v2',
    stateDir: '/var/lib/streams',
    sessionTimeoutMs: 6_000,
    commitIntervalMs: 250,
  });
  process.on('SIGTERM', () => app.close());
  await app.run();
}
