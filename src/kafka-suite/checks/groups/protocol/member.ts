/**
 * Verifies each step of a built-in member against the responses that it had received by then, so it
 * holds under any fault. It does not verify other clients.
 */
import { keyOf } from '../../../../kafka/client/group/topic-partition.ts';
import type { offsetCommitApi } from '../../../../kafka/protocol/apis/08-offset-commit.ts';
import { errorCode, errorName } from '../../../../kafka/protocol/errors.ts';
import type { RequestOf } from '../../../../kafka/protocol/schema.ts';
import type { MemberSteps, ResponseStep } from '../../../history/member-steps.ts';
import { senderOf } from '../../../model/groups/served/exchange.ts';
import type { Checker } from '../../contract.ts';
import { whyFrozen } from '../members/frozen.ts';
import { ClassicConduct } from './classic.ts';
import { ConsumerConduct } from './consumer.ts';
import { memberFollowsCoordinator, memberReportsItsState } from './properties.ts';
import { SessionConduct } from './session.ts';
import { type Blame, codeIn, isStillSigned, listed } from './steps.ts';

export const checkMemberProtocol: Checker = (given, report) => {
  for (const log of given.history.groups.members) {
    const { by, group } = log.stay;
    const blame: Blame = (property, step, what, sinceUs) => {
      const { atUs, signature } = step;
      report(property, {
        about: { group, by, what },
        ...{ atUs, partition: null },
        excusedBy: sinceUs === undefined ? null : whyFrozen(given, by, sinceUs, atUs),
        evidence: [
          step.is === 'request'
            ? { is: 'request', atUs, machine: by, api: step.api, says: { group, ...signature } }
            : {
                is: 'member',
                does: 'owns',
                atUs,
                group,
                by,
                partition: step.owned[0] ?? '',
                offset: -1,
              },
        ],
      });
    };
    checkSteps(log, blame);
    checkInstanceId(log, blame);
    checkLookUps(log, blame);
    checkLostCommits(log, blame);
  }
};

function checkSteps(log: MemberSteps, blame: Blame): void {
  const { stay, steps } = log;
  const conduct =
    stay.protocol === 'classic' ? new ClassicConduct(stay, blame) : new ConsumerConduct(log, blame);
  const session = new SessionConduct(log, blame);
  let fence: ResponseStep | null = null;
  for (const step of steps) {
    // A new assignment takes another response, so the member can own nothing at the next one.
    if (step.is === 'response' && fence !== null && step.owned.length > 0) {
      const why = `${fence.request.api} had failed with ${errorName(codeIn(fence))}`;
      blame(memberFollowsCoordinator, step, `kept ${listed(step.owned)} after ${why}`);
    }
    session.take(step);
    const isFenced = conduct.take(step);
    if (step.is === 'response') fence = isFenced || isFencedCommit(step) ? step : null;
  }
}

const isFencedCommit = (step: ResponseStep): boolean =>
  step.request.api === 'OffsetCommit' &&
  codeIn(step) === errorCode.unknownMemberId &&
  step.owned === step.request.owned &&
  isStillSigned(step);

const withInstanceId = new Set(['JoinGroup', 'SyncGroup', 'Heartbeat', 'OffsetCommit']);

/** Without it, the coordinator cannot fence a static member that was replaced (KIP-345). */
function checkInstanceId({ stay, steps }: MemberSteps, blame: Blame): void {
  for (const step of steps) {
    if (step.is !== 'request' || !withInstanceId.has(step.api)) continue; // no case
    const { instanceId } = senderOf(step.body);
    if (instanceId !== stay.instanceId)
      blame(memberReportsItsState, step, `sent ${step.api} with instance id ${instanceId}`);
  }
}

/** A member ignores the response to a request that it has given up, so it gets three attempts. */
const mostAttempts = 3;

function checkLookUps({ steps }: MemberSteps, blame: Blame): void {
  /** By API, the consecutive attempts that reached the wrong broker since the last lookup. */
  const wrong = new Map<string, { count: number; atUs: number }>();
  for (const step of steps) {
    if (step.is !== 'response') continue; // no case
    const { api, atUs: sentUs } = step.request;
    if (api === 'FindCoordinator') wrong.clear();
    else if (codeIn(step) !== errorCode.notCoordinator) wrong.delete(api);
    else if (sentUs >= (wrong.get(api)?.atUs ?? 0)) {
      const count = (wrong.get(api)?.count ?? 0) + 1;
      wrong.set(api, { count, atUs: step.atUs });
      const what = `got NOT_COORDINATOR for ${api} ${count} times without looking for its coordinator`;
      if (count === mostAttempts) blame(memberFollowsCoordinator, step, what);
    }
  }
}

/** A commit that was waiting at a loss must not be sent under the member's next identity. */
function checkLostCommits({ steps }: MemberSteps, blame: Blame): void {
  const lost = new Set<string>();
  for (const step of steps) {
    for (const partition of step.owned) {
      if (step.is === 'loss') lost.add(partition);
      else lost.delete(partition);
    }
    if (step.is !== 'request' || step.api !== 'OffsetCommit' || lost.size === 0) {
      continue; // no case
    }
    const stale = (step.body as RequestOf<typeof offsetCommitApi>).topics
      .flatMap(({ name: topic, partitions }) =>
        partitions.map(({ partitionIndex: partition }) => keyOf({ topic, partition })),
      )
      .find((partition) => lost.has(partition));
    if (stale !== undefined)
      blame(memberFollowsCoordinator, step, `committed ${stale} after it had lost it`);
  }
}
