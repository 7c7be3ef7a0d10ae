export const config = {
  brokers: (process.env.KAFKA_BROKERS ?? 'localhost:9092').split(','),
  instance: process.env.MACHINE ?? 'billing',
  /** Names an entry of `variants.ts`. */
  variant: process.env.VARIANT ?? 'correct',
};
