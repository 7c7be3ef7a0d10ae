/** A program that removes dead members from their groups, as their session timeout would later. */
import type { Program } from '../../host/host.ts';
import type { Address } from '../../host/network.ts';
import { AdminCall } from '../../kafka/client/admin/admin-call.ts';
import { clientParts } from '../../kafka/client/client-parts.ts';
import { endpointOf } from '../../kafka/client/connect/connection-pool.ts';
import { leaveGroupApi } from '../../kafka/protocol/apis/13-leave-group.ts';

export interface GroupMember {
  readonly groupId: string;
  readonly memberId: string;
}

/** The last version that names one member by its id alone. */
const version = 2;
const respondWithinMs = 5_000;

/** Each broker is asked, and only the coordinator accepts. */
export function removeMembersProgram(
  members: readonly GroupMember[],
  bootstrap: readonly Address[],
): Program {
  return (host) => {
    const parts = clientParts({ host, clientId: 'remove-members', bootstrap });
    const requests = members.flatMap((member) =>
      bootstrap.map((address) => {
        const call = new AdminCall(parts, 'LeaveGroup', respondWithinMs, undefined);
        return call.ask(leaveGroupApi, member, endpointOf(address), version);
      }),
    );
    void Promise.allSettled(requests).then(() => host.exit(0, 'done'));
    return { stop: () => host.exit(0, 'asked to stop') };
  };
}
