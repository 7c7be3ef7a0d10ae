export { type Consumed, StreamsBuilder } from './builder.ts';
export type { EmitStrategy, KGroupedStream, Materialized, WindowedKStream } from './grouped.ts';
export type { Joined, Joiner } from './joins.ts';
export { type Serde, Serdes } from './serdes.ts';
export type { Grouped, KStream, Produced } from './stream.ts';
export type { KTable } from './table.ts';
export { TopologyError } from './validate.ts';
export { JoinWindows, SessionWindows, TimeWindows, type Windowed } from './windows.ts';
