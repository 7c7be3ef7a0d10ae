/** Gives the server's change streams virtual times, and resume tokens that each run repeats. */
import { Timestamp, UUID } from 'bson';
import { type Document, without } from './bson.ts';
import { type ClusterTime, following } from './cluster-time.ts';

const noUuid = new UUID(new Uint8Array(16));
/** A token is its time, its place in a transaction, its collection's UUID and its document's key. */
const [timeInToken, uuidInToken] = [/^82(\w{16})/, /(?<=^.{18,}5A1004)\w{32}/];
/** The rest of a token that stands for a time, and for no event. */
const highWaterMark = '2B0429296E1404';

const prefixOf = (time: Timestamp): string =>
  `82${time.toString(16).toUpperCase().padStart(16, '0')}`;
const timeOf = (data: string): Timestamp => Timestamp.fromString(data.slice(2, 18), 16);
const markAt = (time: Timestamp): Document => ({ _data: prefixOf(time) + highWaterMark });

export class ChangeStreams {
  readonly #time: ClusterTime;
  /** The server's tokens, by the `_data` that a service got. */
  readonly #tokens = new Map<string, Document>();

  constructor(time: ClusterTime) {
    this.#time = time;
  }

  /** The options of `$changeStream`. The server rejects a token that no service got. */
  toReal(options: Document): Document {
    const starts = ['resumeAfter', 'startAfter', 'startAtOperationTime'];
    const [name, another] = starts.filter((one) => one in options);
    if (name === undefined || another !== undefined) return options;
    const data = String(options[name]?._data);
    const isMark = /^82[\dA-F]{16}/.test(data) && data.slice(18) === highWaterMark;
    const time = isMark ? timeOf(data) : options.startAtOperationTime;
    return time instanceof Timestamp
      ? { ...without(options, starts), startAtOperationTime: this.#time.realFrom(time) }
      : { ...options, [name]: this.#tokens.get(data) ?? options[name] };
  }

  /** Changes the cursor of a response. `opened` has the options if this is its first batch. */
  toVirtual(cursor: Document, opened: Document = {}): void {
    const events: Document[] = cursor.firstBatch ?? cursor.nextBatch;
    for (const event of events) {
      const { virtual, wallMs } = this.#time.at('real', timeOf(event._id._data));
      event._id = this.#tokenFor(event._id);
      event.clusterTime &&= virtual;
      event.commitTimestamp &&= virtual;
      event.wallTime &&= new Date(wallMs);
      event.collectionUUID &&= noUuid;
      event.lsid?.id?.buffer.fill(0, 0, 4);
    }
    // The server's own would also count its internal writes. A closed stream resumes at its end.
    cursor.postBatchResumeToken = cursor.id.isZero()
      ? this.#tokenFor(cursor.postBatchResumeToken)
      : (events.at(-1)?._id ??
        opened.resumeAfter ??
        opened.startAfter ??
        markAt(opened.startAtOperationTime ?? following(this.#time.last.virtual)));
  }

  #tokenFor(real: Document): Document {
    const { virtual } = this.#time.at('real', timeOf(real._data));
    const _data = real._data
      .replace(timeInToken, prefixOf(virtual))
      .replace(uuidInToken, '0'.repeat(32));
    this.#tokens.set(_data, real);
    return { ...real, _data };
  }
}
