import type { RecordHeader } from '../../kafka/client/produce/producer-types.ts';

export interface EncodedRecord {
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: readonly RecordHeader[];
  readonly partition?: number;
}
