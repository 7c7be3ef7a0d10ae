/** All kinds of target. A new one is an object and a line here. */

import { anyOwn, everyOwn } from '../../../harness/faults/targets/own.ts';
import {
  client,
  node,
  previousTarget,
  whoAsked,
  whoWasSeen,
} from '../../../harness/faults/targets/single.ts';
import { targetsOf } from '../../../harness/faults/targets/targets.ts';
import { coordinatorOf, everyMemberOf, memberOf, transactionCoordinatorOf } from './group-roles.ts';
import { allBrokers, allNodes, rack } from './groups.ts';
import { followerOf, laggardOf, leaderOf, nextLeaderOf } from './partition-roles.ts';
import type { TargetKind } from './target.ts';
import { controller } from './target.ts';

export const targetKinds: readonly TargetKind[] = [
  leaderOf,
  followerOf,
  nextLeaderOf,
  laggardOf,
  controller,
  node,
  client,
  rack,
  allBrokers,
  allNodes,
  coordinatorOf,
  transactionCoordinatorOf,
  memberOf,
  everyMemberOf,
  anyOwn,
  everyOwn,
  previousTarget,
  whoWasSeen,
  whoAsked,
];

export const { resolveTarget, candidatesOf, meansMany, targetProblem, formOf } =
  targetsOf(targetKinds);
