/** Recognizes the records that `bad-record` has spoiled, and the copies that services made. */

import { getOrCreate } from '../../base/collections.ts';
import type { FlowRecord } from '../../services/declared/flow.ts';
import type { KafkaContext } from '../context.ts';
import type { RecordContent } from '../observe/observed.ts';
import type { EncodedRecord } from './encoded-record.ts';
import { loadMachine } from './load.ts';
import { decoderOf } from './schemas.ts';
import type { SpoiledRecord } from './spoil.ts';

type Content = Omit<RecordContent, 'headers'>;

const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

export class SpoiledRecords {
  readonly #context: KafkaContext;
  readonly #contents = new Map<EncodedRecord, Content>();

  constructor(context: KafkaContext) {
    this.#context = context;
  }

  /** A duplicate is a valid input, so it is never found. */
  find(record: FlowRecord, atUs: number): SpoiledRecord | undefined {
    return this.#context.spoiled.findLast(({ content, topic, offset, sent, atUs: sentUs }) => {
      if (content === 'duplicate' || sentUs > atUs) return false;
      const { key, value } = this.contentOf(topic, sent);
      if (value !== record.value) return false;
      if (record.machine !== loadMachine) return key === record.key || !content.startsWith('null');
      return (
        key === record.key && topic === record.topic && (offset < 0 || offset === record.offset)
      );
    });
  }

  /** Whether an HTTP body is a value that a fault has changed. */
  isBadValue(body: string): boolean {
    return this.#context.spoiled.some(
      ({ topic, sent, original }) =>
        sent.value !== original.value && (this.contentOf(topic, sent).value ?? '') === body,
    );
  }

  contentOf(topic: string, record: EncodedRecord): Content {
    const textOf = (part: 'key' | 'value', bytes: Uint8Array | null): string | null =>
      bytes && (decoderOf(this.#context.observer, topic)(part, bytes) ?? decoder.decode(bytes));
    const { key: keyBytes, value: valueBytes } = record;
    return getOrCreate(this.#contents, record, () => ({
      key: textOf('key', keyBytes),
      value: textOf('value', valueBytes),
      keyBytes,
      valueBytes,
    }));
  }
}
