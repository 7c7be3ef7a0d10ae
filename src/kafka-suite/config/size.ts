/** The largest cluster that a scenario may have. */
import * as z from 'zod';

export const mostBrokers = 200;
/** Of all topics together, apart from the internal ones. */
export const mostPartitions = 5_000;

export const brokerId = z.int().min(1).max(mostBrokers);
export const partitionCount = z.int().min(1).max(mostPartitions);
export const partitionIndex = z
  .int()
  .min(0)
  .max(mostPartitions - 1);

export const mostTopics = 200;
