/**
 * The topic settings that a seed can generate, for new topics and for changes to existing topics.
 */
import { pickOne } from '../../base/pick.ts';
import type { RandomStream } from '../../host/random.ts';
import type { Configs, StageTopic } from './stage.ts';

/** The possible values of each setting. Null resets the setting to its default. */
const choices: Readonly<Record<string, readonly (string | null)[]>> = {
  'retention.ms': ['5000', '3600000', null],
  'retention.bytes': ['20000', null],
  'segment.ms': ['1000', '10000', null],
  'segment.bytes': ['1048576', '16777216', null],
  'index.interval.bytes': ['1', '256', null],
  'flush.messages': ['1', '10', null],
  'flush.ms': ['100', '2000', null],
  'max.message.bytes': ['1048588', '100000', null],
  'compression.type': ['producer', 'gzip', 'snappy', 'lz4', 'zstd', 'uncompressed', null],
  'message.timestamp.type': ['CreateTime', 'LogAppendTime', null],
};

const names = Object.keys(choices);

/** Generates up to `most` settings for a new topic. */
export function generatedConfigs(random: RandomStream, most: number): Configs {
  const configs: Record<string, string> = {};
  const count = random.int(most + 1);
  for (let i = 0; i < count; i++) {
    const name = pickOne(names, random);
    const value = pickOne(choices[name]!, random);
    if (value !== null) configs[name] = value;
  }
  return configs;
}

/**
 * Generates a random change of one or two topic settings. It never sets `min.insync.replicas` below
 * `copies`, the number of replicas that the trial's guarantees assume.
 */
export function generatedChange(
  random: RandomStream,
  { replicationFactor }: StageTopic,
  copies: number,
): Record<string, string | null> {
  if (random.int(4) === 0) {
    const minInsync = copies + random.int(Math.max(1, replicationFactor - copies + 1));
    return { 'min.insync.replicas': String(minInsync) };
  }
  const configs: Record<string, string | null> = {};
  for (let i = 1 + random.int(2); i > 0; i--) {
    const name = pickOne(names, random);
    configs[name] = pickOne(choices[name]!, random);
  }
  return configs;
}
