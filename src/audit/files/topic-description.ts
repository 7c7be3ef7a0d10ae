/** The output of `kafka-topics --describe`. */
import { UsageError } from '../../sweep/exit.ts';
import type { Entry } from './entry.ts';

/** The settings in a line of that output; null if it is another kind of line. */
export function parseTopicLine(line: string, source: string): Entry[] | null {
  const [, topic] = /^Topic:\s*(\S+)/.exec(line) ?? [];
  if (topic === undefined) return null;
  if (/\sPartition:/.test(line)) return [];
  const [, factor] = /\sReplicationFactor:\s*(\S+)/.exec(line) ?? [];
  const [, configs] = /\sConfigs:(.*)$/.exec(line) ?? [];
  if (factor === undefined || configs === undefined || !/^[\w.-]{1,249}$/.test(topic))
    throw new UsageError(
      `${source}: expected Topic, ReplicationFactor and Configs on one line: save the output of ` +
        'kafka-topics --describe without wrapping its lines',
    );
  // A value can contain commas, as in cleanup.policy=compact,delete.
  const pairs = configs
    .replace(/\sMarkedForDeletion:.*/, '')
    .split(/,(?=\s*[a-z0-9.]+=)/)
    .filter((pair) => pair.trim() !== '')
    .map((pair) => pair.split('=').map((part) => part.trim()));
  return [['replication.factor', factor], ...pairs].map(([name = '', ...value]) => ({
    ...{ name, source, topic },
    value: value.join('='),
    role: 'topic',
  }));
}
