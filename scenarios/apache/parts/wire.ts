/** Sends requests that the built-in clients never send. */

import type { Host } from 'ordeal/sim';

export type Bytes = readonly number[];

/** A big-endian integer of `length` bytes. */
export const int = (length: number, value: number): Bytes =>
  Array.from({ length }, (_, at) =>
    Number((BigInt(value) >> BigInt(8 * (length - 1 - at))) & 255n),
  );

export const string = (ascii: string): Bytes => [
  ...int(2, ascii.length),
  ...new TextEncoder().encode(ascii),
];

export const sized = (bytes: Bytes): Bytes => [...int(4, bytes.length), ...bytes];

/** A list of topics with only partition 0 of `topic`. That partition's other fields follow it. */
export const firstPartitionOf = (topic: string): Bytes =>
  [int(4, 1), string(topic), int(4, 1), int(4, 0)].flat();

export interface RawRequest {
  readonly key: number;
  /** A version without tagged fields. */
  readonly version: number;
  readonly body: Bytes;
}

/** Uses a new connection. `onResponse` gets the response's body, and is not called without one. */
export function send(
  host: Host,
  broker: string,
  { key, version, body }: RawRequest,
  onResponse: (body: DataView) => void,
): void {
  const frame = sized([int(2, key), int(2, version), int(4, 0), string('raw'), body].flat());
  const received: number[] = [];
  const connection = host.network.connect(
    { host: broker, port: 9092 },
    {
      onOpen: () => void connection.write(Uint8Array.from(frame)),
      onData(bytes) {
        received.push(...bytes);
        const { buffer, length } = Uint8Array.from(received);
        if (length < 4 || length < 4 + new DataView(buffer).getInt32(0)) return;
        connection.close();
        onResponse(new DataView(buffer, 8));
      },
      onClose() {},
    },
  );
}
