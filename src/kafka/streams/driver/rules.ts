/** The decisions about local state that Kafka Streams once got wrong. */
import type { Offset } from '../../../base/ids.ts';

export interface StateRules {
  /** Without a checkpoint, a local copy may hold writes of an aborted transaction (KAFKA-7192). */
  trustsLocalState(state: { hasCheckpoint: boolean }): boolean;
  /**
   * The offset for the checkpoint of a store that is closed while it restores. `written` is from an
   * earlier task of this process, whose state may have been wiped since (KAFKA-16017).
   */
  offsetWhileRestoring(offsets: { restored: Offset; written: Offset | null }): Offset;
  /** A checkpoint vouches for the local copy, which a running task changes (KAFKA-20685). */
  keepsCheckpointWhileRunning(): boolean;
}

export const stateRules: StateRules = {
  trustsLocalState: ({ hasCheckpoint }) => hasCheckpoint,
  offsetWhileRestoring: ({ restored }) => restored,
  keepsCheckpointWhileRunning: () => false,
};
