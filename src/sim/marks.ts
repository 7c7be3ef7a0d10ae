/**
 * The marks of the simulated world: what it does to processes that they seldom meet. See
 * `kafka/marks.ts`.
 */
export const worldMarks = {
  'write-torn': { means: 'a power loss tears a write at a sector boundary' },
  'write-lost': { means: 'a power loss drops an unsynced write' },
  'entries-lost': { means: 'a power loss drops unsynced creates, renames or removals' },
  'sync-failed': { means: 'a sync fails and the dirty pages are lost' },
  'write-misdirected': {
    means: 'a write lands at another sector of its file',
    excused: 'seeds do not generate misdirected writes',
  },
  'process-stalled': { means: 'a process blocks in a call to a stalled disk' },
  'timer-put-off': { means: 'a timer is delayed because its clock slowed down' },
  'answer-lost': { means: 'a response is lost after the request was handled' },
  'connection-given-up': {
    means: 'a connection times out because sent bytes are not acknowledged',
  },
  'bytes-for-lost-connection': {
    means: 'bytes arrive for a connection that the receiver has lost',
  },
  'shown-after-end': { means: 'a process runs to the end of the event after it exits' },
} as const;
