/**
 * All kinds of activity, and activities as data: the schema of one in a plan comes from the kinds.
 * A new kind is a file in `kinds/` and two lines here.
 */

import * as z from 'zod';
import type { AnyActivityKind } from './activity.ts';
import { addBroker } from './kinds/add-broker.ts';
import { addPartitions } from './kinds/add-partitions.ts';
import { alterBroker } from './kinds/alter-broker.ts';
import { alterGroup } from './kinds/alter-group.ts';
import { alterTopic } from './kinds/alter-topic.ts';
import { burst } from './kinds/burst.ts';
import { changeDirectory } from './kinds/change-directory.ts';
import { changeVoters } from './kinds/change-voters.ts';
import { commitAlone } from './kinds/commit-alone.ts';
import { createTopic } from './kinds/create-topic.ts';
import { deleteGroup } from './kinds/delete-group.ts';
import { deleteOffsets } from './kinds/delete-offsets.ts';
import { deleteRecords } from './kinds/delete-records.ts';
import { deleteTopic } from './kinds/delete-topic.ts';
import { disappear } from './kinds/disappear.ts';
import { handOver } from './kinds/hand-over.ts';
import { joinLate } from './kinds/join-late.ts';
import { largeRecords } from './kinds/large-records.ts';
import { leaveGroup } from './kinds/leave-group.ts';
import { lookUp } from './kinds/look-up.ts';
import { moveLeaders } from './kinds/move-leaders.ts';
import { movePartition } from './kinds/move-partition.ts';
import { newProducer } from './kinds/new-producer.ts';
import { pauseReading } from './kinds/pause-reading.ts';
import { readMetadata } from './kinds/read-metadata.ts';
import { recreateTopic } from './kinds/recreate-topic.ts';
import { removeBroker } from './kinds/remove-broker.ts';
import { resetOffsets } from './kinds/reset-offsets.ts';
import { rest } from './kinds/rest.ts';
import { resubscribe } from './kinds/resubscribe.ts';
import { seek } from './kinds/seek.ts';
import { setTransactionVersion } from './kinds/set-transaction-version.ts';
import { silence } from './kinds/silence.ts';
import { stallListener } from './kinds/stall-listener.ts';
import { stallProcessing } from './kinds/stall-processing.ts';
import { startLate } from './kinds/start-late.ts';
import { vanish } from './kinds/vanish.ts';
import { watchLag } from './kinds/watch-lag.ts';

const kinds = [
  createTopic,
  deleteTopic,
  recreateTopic,
  addPartitions,
  alterTopic,
  alterBroker,
  setTransactionVersion,
  deleteRecords,
  moveLeaders,
  movePartition,
  changeDirectory,
  handOver,
  readMetadata,
  seek,
  pauseReading,
  startLate,
  rest,
  lookUp,
  watchLag,
  commitAlone,
  vanish,
  silence,
  burst,
  largeRecords,
  newProducer,
  leaveGroup,
  joinLate,
  resubscribe,
  stallProcessing,
  disappear,
  resetOffsets,
  deleteOffsets,
  deleteGroup,
  alterGroup,
  stallListener,
  changeVoters,
  addBroker,
  removeBroker,
] as const;

type Schema = (typeof kinds)[number]['schema'];

export const activitySchema = z.discriminatedUnion(
  'kind',
  kinds.map(({ schema }) => schema) as [Schema, ...Schema[]],
);

export type Activity = z.output<typeof activitySchema>;
export type ActivityInput = z.input<typeof activitySchema>;
export type ActivityKindName = Activity['kind'];

export const activityKinds: readonly AnyActivityKind[] = kinds as readonly AnyActivityKind[];
/** The names of all kinds of activity. */
export const activityKindNames: readonly ActivityKindName[] = kinds.map(({ name }) => name);

const byName = new Map<string, AnyActivityKind>(activityKinds.map((kind) => [kind.name, kind]));

export function activityKindOf({ kind }: { readonly kind: string }): AnyActivityKind {
  return byName.get(kind)!;
}

export type BrokerChangeActivity = Extract<Activity, { kind: 'add-broker' | 'remove-broker' }>;

export const isBrokerChange = (activity: Activity): activity is BrokerChangeActivity =>
  activityKindOf(activity).changesBrokers === true;

/** The names of the activities that concern consumer groups. */
export const groupActivityNames: readonly ActivityKindName[] = activityKindNames.filter(
  (kind) => activityKindOf({ kind }).ofGroups === true,
);

/** By whom an activity of each role may be carried out. */
export const initialOf = { administrator: 'a', producer: 'p', consumer: 'c', member: 'm' } as const;

export const administratorName = 'a1';
