/**
 * Verifies that every record of one classic generation has the same assignments. It does not verify
 * the assignments themselves, which `assignments-watch.ts` does.
 */
import { atRisk } from '../../../../base/mark.ts';
import { noCase } from '../../../../harness/check/exit.ts';
import type { MemberShare } from '../../../../kafka/observation.ts';
import type { GroupWatch } from '../../../model/groups/group-logs.ts';
import { isOf } from '../../../model/seen.ts';
import type { Report } from '../../contract.ts';
import { eventEvidence } from '../../evidence.ts';
import { generationKeepsAssignment } from './properties.ts';

const holderOf = ({ instanceId, memberId }: MemberShare): string => instanceId ?? memberId;

export const generationsWatch = (report: Report): GroupWatch => ({
  record({ generation: earlier, isHandedDown }, seen) {
    // The first rebalance after a downgrade reuses the number of the stored generation.
    if (!isOf(seen, 'group-generation') || earlier === null || isHandedDown) return noCase;
    const { at, coordinator: partition, found, generation, group, shares } = seen.observation;
    const { observation: first } = earlier;
    if (found || first.at >= at || first.generation !== generation) return noCase;
    atRisk(generationKeepsAssignment, { group, partition });
    for (const share of shares ?? []) {
      const before = first.shares
        ?.find((one) => holderOf(one) === holderOf(share))
        ?.assigned.join();
      const now = share.assigned.join();
      if (before === undefined || before === now) continue; // holds
      report(generationKeepsAssignment, {
        about: { group, generation, memberId: share.memberId, before, now },
        ...{ atUs: seen.atUs, partition, evidence: [eventEvidence(earlier), eventEvidence(seen)] },
      });
    }
  },
});
