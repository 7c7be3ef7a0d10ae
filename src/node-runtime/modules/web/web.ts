import type * as WebStreams from 'node:stream/web';

/** The exports of a process's node:stream/web. */
export type Web = typeof WebStreams;
