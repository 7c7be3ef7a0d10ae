/** The program that writes the load, with an idempotent producer and `acks=all`. */

import { microsPerSecond } from '../../../base/time.ts';
import { Zipf } from '../../../base/zipf.ts';
import type { Host, Program } from '../../../host/host.ts';
import type { Address } from '../../../host/network.ts';
import { KafkaClient } from '../../../kafka/client/client.ts';
import type { Producer } from '../../../kafka/client/produce/producer.ts';
import type { RecordCodec } from '../../dependencies/record-codec.ts';
import type { EncodedRecord } from './encoded-record.ts';
import { recordOfLine, recordsOfFile } from './file.ts';
import { encodeRecord, type Load, loadMachine } from './load.ts';
import { schemasOf } from './schemas.ts';
import { type Spoiling, spoil } from './spoil.ts';

export class LoadState {
  /** Set by the runner: no further record is sent. */
  isFinished = false;
  /** Records that wait for their acknowledgment. */
  pending = 0;
  /** By entry of `load`, the records of a file or a count that were not sent. */
  readonly unsent = new Map<number, number>();
  /** Why the load is not what the scenario declares. */
  problem: string | null = null;
}

export interface LoadRole {
  readonly loads: readonly Load[];
  readonly topics: readonly { readonly name: string; readonly partitions: number }[];
  readonly bootstrap: readonly Address[];
  readonly state: LoadState;
  readonly codec: RecordCodec | undefined;
  readonly spoiling: Spoiling;
  /** Whether producers pause, as they do under `phases.healsIdle`. */
  isPaused(): boolean;
}

export function loadProgram(role: LoadRole): Program {
  return (host) => {
    const client = new KafkaClient({ host, clientId: loadMachine, bootstrap: role.bootstrap });
    // It outlasts any fault, and leaves an isolated leader quickly.
    const timeouts = { requestTimeoutMs: 5_000, deliveryTimeoutMs: 2 * 86_400_000 };
    const producer = client.producer({ ...timeouts, maxBlockMs: 86_400_000, lingerMs: 0 });
    for (const index of role.loads.keys()) write(host, producer, role, index);
    return { stop: () => host.exit(0, 'asked to stop') };
  };
}

function write(host: Host, producer: Producer, role: LoadRole, index: number): void {
  const { state } = role;
  const { topic, perSecond, record, file, count, keys, valueSchema } = role.loads[index]!;
  const withSchema = schemasOf(role.loads[index]!, role.codec);
  const lines = file === undefined ? null : recordsOfFile(file);
  const total = Math.min(count ?? Infinity, lines?.length ?? Infinity);
  const { partitions } = role.topics.find(({ name }) => name === topic)!;
  const pace = host.random.stream(`pace/${index}`);
  const contents = host.random.stream(`contents/${index}`);
  const ranks = keys === undefined ? null : new Zipf(keys.count, keys.skew);
  const make = (n: number): EncodedRecord => {
    const key = ranks?.draw(host.random.stream(`keys/${index}`)) ?? null;
    const context = { random: () => contents.next(), nowMs: host.clock.wallMs(), key };
    const given = lines ? recordOfLine(lines[n]!, valueSchema !== undefined) : record!(n, context);
    const made = encodeRecord(given, withSchema);
    if (key === null || made.key !== null) return made;
    const text = String(key);
    return { ...made, key: withSchema('key', text) ?? new TextEncoder().encode(text) };
  };
  let next = 0;
  const send = (n: number): void => {
    const fail = (error: unknown): void => {
      state.problem ??= `load.${index}: record ${n} for ${topic} was not written: ${String(error)}`;
    };
    try {
      const made = make(n);
      if ((made.partition ?? 0) >= partitions)
        throw new Error(`partition ${made.partition} does not exist: the topic has ${partitions}`);
      const spoiled = spoil(role.spoiling, topic, made);
      for (const one of spoiled?.content === 'duplicate' ? [made, made] : [spoiled?.sent ?? made]) {
        state.pending++;
        producer.send({ topic, ...one }, (error, receipt) => {
          state.pending--;
          if (error !== null) fail(error.message);
          else if (spoiled !== null) spoiled.offset = receipt!.offset;
        });
      }
    } catch (error) {
      fail(error);
    }
  };
  const step = (): void => {
    if (state.isFinished || state.problem !== null) return;
    if (!role.isPaused()) send(next++);
    if (Number.isFinite(total)) state.unsent.set(index, total - next);
    if (next === total) return;
    host.timers.after(1 + Math.floor((2 * microsPerSecond * pace.next()) / perSecond), step);
  };
  step();
}
