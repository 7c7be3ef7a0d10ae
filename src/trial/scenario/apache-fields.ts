/** The field `apache` of a scenario. */

import * as z from 'zod';

const name = z.string().regex(/^[\w.-]{1,200}$/, 'expected a name such as group.version');

export const apacheSchema = z.strictObject({
  /** The metadata version with which the nodes are formatted, such as `3.9-IV0`. */
  metadataVersion: z
    .string()
    .regex(/^\d+\.\d+(-IV\d+)?$/, 'expected a version such as 3.9-IV0')
    .optional(),
  /** The levels of features at the start, such as `{ 'eligible.leader.replicas.version': 1 }`. */
  features: z.record(name, z.int().min(0).max(100)).optional(),
  /** More lines of `server.properties`, for settings that Ordeal's broker lacks. */
  settings: z.record(name, z.string().regex(/^.{0,2000}$/, 'expected one line')).optional(),
  /** How an [upgrade](../guides/apache-kafka.md#upgrades) ends. The default is `finalize`. */
  upgrade: z.enum(['finalize', 'stop-halfway', 'roll-back']).optional(),
});

export type ApacheFields = z.output<typeof apacheSchema>;
