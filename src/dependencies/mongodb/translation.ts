/** Keeps what differs between runs from services: times, and the ids of sessions and cursors. */

import { Long, UUID } from 'bson';
import { type Document, without } from './bson.ts';
import { ChangeStreams } from './change-streams.ts';
import type { ClusterTime } from './cluster-time.ts';
import { streamOptionsOf } from './commands.ts';
import type { FieldOrder } from './field-order.ts';

interface Cursor {
  /** The server's. */
  readonly id: Long;
  readonly isStream: boolean;
  readonly awaitsData: boolean;
}

const volatile = ['$clusterTime', 'operationTime', 'electionId', 'opTime', 'topologyVersion'];
const anyUuid = /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/g;
const noUuid = '00000000-0000-0000-0000-000000000000';

export class Translation {
  readonly #time: ClusterTime;
  readonly #streams: ChangeStreams;
  readonly #order: FieldOrder;
  readonly #trial: number;
  /** A client knows a cursor by its place here, from 1. */
  readonly #cursors: Cursor[] = [];

  /** `trial` differs for each trial of one server. */
  constructor(time: ClusterTime, order: FieldOrder, trial: number) {
    this.#order = order;
    this.#time = time;
    this.#streams = new ChangeStreams(time);
    this.#trial = trial;
  }

  cursorOf(id: unknown): Cursor | undefined {
    return this.#cursors[Number(id) - 1];
  }

  toReal(given: Document): Document {
    const [command, stream] = [{ ...given }, streamOptionsOf(given)];
    const realOf = (id: unknown): unknown => this.cursorOf(id)?.id ?? id;
    // The simulation does the waiting.
    if (this.cursorOf(command.getMore)?.awaitsData) command.maxTimeMS = 0;
    command.getMore &&= realOf(command.getMore);
    if (command.killCursors) command.cursors = command.cursors?.map(realOf);
    if (stream)
      command.pipeline = given.pipeline.with(0, { $changeStream: this.#streams.toReal(stream) });
    command.readConcern &&= { level: 'snapshot', atClusterTime: this.#snapshotOf(given).real };
    if (command.lsid?.id?.buffer?.length === 16) {
      // A seed repeats its session ids, and the server remembers their transaction numbers.
      const id = Buffer.from(command.lsid.id.buffer);
      id.writeUInt32BE(this.#trial, 0);
      command.lsid = { id: new UUID(id) };
    }
    return command;
  }

  toVirtual(command: Document, given: Document): Document {
    const response = without(given, volatile);
    const { cursor } = response;
    (cursor ?? response).atClusterTime &&= this.#snapshotOf(command).virtual;
    const isStream = cursor?.postBatchResumeToken?._data !== undefined;
    if (isStream) this.#streams.toVirtual(cursor, streamOptionsOf(command));
    response.value &&= this.#order.sorted(
      `${command.$db}.${Object.values(command)[0]}`,
      response.value,
    );
    const batch: Document[] = cursor?.firstBatch ?? cursor?.nextBatch ?? [];
    for (const [at, one] of batch.entries()) {
      if (!isStream) batch[at] = this.#order.sorted(cursor.ns, one);
      for (const name of isStream ? ['fullDocument', 'fullDocumentBeforeChange'] : [])
        one[name] &&= this.#order.sorted(
          one.ns ? `${one.ns.db}.${one.ns.coll}` : cursor.ns,
          one[name],
        );
    }
    if (cursor?.id.isZero() === false) {
      const opened = { id: cursor.id, isStream, awaitsData: isStream || command.awaitData };
      cursor.id = command.getMore ?? Long.fromNumber(this.#cursors.push(opened));
    }
    if (command.killCursors)
      Object.assign(response, { cursorsKilled: command.cursors, cursorsNotFound: [] });
    if (command.listCollections && cursor) {
      for (const one of cursor.firstBatch) delete one.info?.uuid;
      cursor.firstBatch.sort((a: Document, b: Document) => (a.name < b.name ? -1 : 1));
    }
    for (const one of response.databases ?? []) if (one.sizeOnDisk) one.sizeOnDisk = 0;
    if (response.databases && response.totalSize)
      Object.assign(response, { totalSize: 0, totalSizeMb: 0 });
    for (const one of [response, ...(response.writeErrors ?? [])])
      one.errmsg &&= one.errmsg
        .replace(anyUuid, noUuid)
        .replace(/(?<=cursor id )\d+|(?<=_data: ")\w+|(?<=Timestamp\()\d+, \d+/g, '0');
    return response;
  }

  #snapshotOf({ readConcern }: Document): ClusterTime['last'] {
    const time = readConcern?.atClusterTime;
    return time ? this.#time.at('virtual', time) : this.#time.last;
  }
}
