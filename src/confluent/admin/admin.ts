/** The addon's AdminClient. It connects and disconnects synchronously. */
import type { AdminCall } from '../../kafka/client/admin/admin-call.ts';
import { GroupAdmin } from '../../kafka/client/admin/group-admin.ts';
import type { Bridge } from '../bridge.ts';
import { inner, NativeClient } from '../connection/native-client.ts';
import type { Session } from '../connection/session.ts';
import { codes, Failure } from '../errors.ts';
import { partitionsFrom } from '../partitions.ts';
import { deleteGroup, describeGroup, listGroupOffsets, listingsForJs } from './groups.ts';
import { deleteRecords, lookUpOffsets } from './offsets.ts';
import {
  createPartitions,
  createTopic,
  deleteTopic,
  describeTopics,
  newTopicOf,
} from './topics.ts';

interface Options {
  readonly timeout?: unknown;
  readonly includeAuthorizedOperations?: unknown;
  readonly requireStableOffsets?: unknown;
  readonly isolationLevel?: unknown;
}

export class NativeAdmin extends NativeClient {
  constructor(bridge: Bridge, settings: unknown, existing: unknown) {
    super(bridge, settings, null, existing);
  }

  connect(): number {
    try {
      this[inner].session ??= this[inner].open('producer').start();
    } catch (error) {
      throw error instanceof Failure ? new Error(error.message) : error;
    }
    return 0;
  }

  disconnect(): number {
    this[inner].session?.close();
    this[inner].session = null;
    return 0;
  }

  name(): string {
    return this[inner].session?.name ?? '';
  }

  createTopic(given: unknown, timeout: unknown, callback: unknown): void {
    const topic = newTopicOf(given);
    this.#work({ timeout }, callback, (call) => createTopic(call, topic));
  }

  deleteTopic(name: string, timeout: unknown, callback: unknown): void {
    this.#work({ timeout }, callback, (call) => deleteTopic(call, name));
  }

  createPartitions(name: string, count: number, timeout: unknown, callback: unknown): void {
    this.#work({ timeout }, callback, (call) => createPartitions(call, name, count));
  }

  describeTopics(names: string[], options: Options, callback: unknown): void {
    const withOperations = options.includeAuthorizedOperations === true;
    this.#work(options, callback, (call) =>
      describeTopics(call, names.map(String), withOperations),
    );
  }

  deleteRecords(given: unknown, options: Options, callback: unknown): void {
    const targets = partitionsFrom(given);
    this.#work(options, callback, (call, session) =>
      Promise.all(targets.map((one) => deleteRecords(session, one, call.leftMs))),
    );
  }

  listOffsets(given: { offset?: { timestamp?: number } }[], options: Options, callback: unknown) {
    const queries = partitionsFrom(given.map((one) => ({ ...one, offset: one.offset?.timestamp })));
    this.#work(options, callback, async (call, session) => {
      const found = await lookUpOffsets(
        session,
        queries,
        call.leftMs,
        options.isolationLevel === 1,
      );
      return found.map(({ topic, partition, offset, leaderEpoch, timestamp }) => ({
        ...{ topic, partition, offset },
        ...(leaderEpoch >= 0 && { leaderEpoch }),
        timestamp,
      }));
    });
  }

  listGroups(options: Options, callback: unknown): void {
    this.#work(options, callback, async ({ leftMs }, { parts }) =>
      listingsForJs(await new GroupAdmin(parts).listGroups({ timeoutMs: leftMs }), options),
    );
  }

  describeGroups(groupIds: string[], options: Options, callback: unknown): void {
    const withOperations = options.includeAuthorizedOperations === true;
    this.#work(options, callback, async (call) => ({
      groups: await Promise.all(groupIds.map((id) => describeGroup(call, id, withOperations))),
    }));
  }

  deleteGroups(groupIds: string[], options: Options, callback: unknown): void {
    this.#work(options, callback, (call) =>
      Promise.all(groupIds.map((id) => deleteGroup(call, id))),
    );
  }

  listConsumerGroupOffsets(
    groups: { groupId: string; partitions?: unknown[] | null }[],
    options: Options,
    callback: unknown,
  ): void {
    const { groupId, partitions } = groups[0]!;
    const wanted = partitions?.length ? partitionsFrom(partitions) : null;
    this.#work(options, callback, async (call) => {
      if (groups.length > 1) throw new Failure(codes.invalidArgument);
      return [await listGroupOffsets(call, groupId, wanted, options.requireStableOffsets === true)];
    });
  }

  #work(
    { timeout }: Options,
    callback: unknown,
    work: (call: AdminCall, session: Session) => Promise<unknown>,
  ): void {
    this[inner].bridge.work(callback, async () => {
      const session = this[inner].connected();
      return work(session.call('a request', typeof timeout === 'number' ? timeout : 5000), session);
    });
  }
}
