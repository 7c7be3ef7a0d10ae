/** Reports show faults and targets by their current names, whichever spelling a result has. */
export { currentName } from '../../kafka-suite/faults/aliases.ts';
