import { History } from '../kafka-suite/history/history.ts';
import { ObservedHistory } from './observe/observed.ts';

/** What the workload's clients recorded, and what was observed of all clients. */
export class TrialHistory extends History {
  /** What every client did, as the brokers and databases saw it. */
  readonly observed = new ObservedHistory();
}
