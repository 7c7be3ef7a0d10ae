/**
 * Lets a process add operations and facts to a trial's history. Outside a trial these functions do
 * nothing, so they can stay in production code.
 */
import type {
  Assertions,
  OpenOperation,
  ProcessTrial,
  Told,
} from './services/declared/process-trial.ts';

export type { OpenOperation, ProcessTrial, Told };

const nobodyAsks: OpenOperation = { ok() {}, fail() {}, info() {} };

/** The brokers' addresses, such as `b1:9092`. Empty outside a trial. */
export const brokers: ProcessTrial['brokers'] = [];

/** True once the process should start no new work. */
export const finished: ProcessTrial['finished'] = () => false;

/** Starts an operation. The history records it with its outcome. */
export const operation: ProcessTrial['operation'] = () => nobodyAsks;

/** Records a fact for checkers, such as a balance. */
export const report: ProcessTrial['report'] = () => {};

/** Records that a situation was reached, for `--coverage`. */
export const sometimes: ProcessTrial['sometimes'] = () => {};

/** Fails the trial at this line if `condition` is falsy. It never throws. */
export const always: Assertions['always'] = () => {};

/** Fails the trial at this line. It never throws. */
export const unreachable: Assertions['unreachable'] = () => {};
