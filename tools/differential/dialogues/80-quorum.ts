/**
 * ListConfigResources, the voter changes, and the controller listener. Apache runs with a static
 * quorum here, so no case asks for a change that Ordeal would make.
 */
import { zeroUuid } from '../../../src/base/ids.ts';
import { fetchSnapshotApi } from '../../../src/kafka/protocol/apis/59-fetch-snapshot.ts';
import { describeClusterApi } from '../../../src/kafka/protocol/apis/60-describe-cluster.ts';
import { listConfigResourcesApi } from '../../../src/kafka/protocol/apis/74-list-config-resources.ts';
import { addRaftVoterApi } from '../../../src/kafka/protocol/apis/80-add-raft-voter.ts';
import { removeRaftVoterApi } from '../../../src/kafka/protocol/apis/81-remove-raft-voter.ts';
import { Group, versionsOf } from '../dialogue.ts';

const voter = { clusterId: null, voterId: 9, voterDirectoryId: 'AAAAAAAAQACAAAAAAAAAAQ' };
const keys = [
  ['another cluster', { clusterId: 'another' }],
  ['no directory id', { voterDirectoryId: zeroUuid }],
  ['a negative id', { voterId: -1 }],
  ['an unknown node', {}],
] as const;

export function quorumChanges(): Group {
  const g = new Group('Voters, snapshots, ListConfigResources');
  for (const types of [[4], [8], [4, 4], [0], [3], [4, 64]])
    g.ask(listConfigResourcesApi, 1, `types ${types}`, { resourceTypes: types });
  for (const v of versionsOf(addRaftVoterApi)) {
    const add = (what: string, look: object, name = 'CONTROLLER'): void => {
      const listeners = [{ name, host: '127.0.0.1', port: 1 }];
      g.ask(addRaftVoterApi, v, what, { ...voter, timeoutMs: 1_000, listeners, ...look });
    };
    for (const [what, look] of keys) add(what, look);
    add('a voter', { voterId: 1 });
    add('another listener', {}, 'OTHER');
    add('no listener', { listeners: [] });
  }
  for (const [what, look] of keys) g.ask(removeRaftVoterApi, 0, what, { ...voter, ...look });
  onControllers(g);
  return g;
}

function onControllers(g: Group): void {
  const options = { controller: true };
  for (const v of versionsOf(describeClusterApi)) {
    for (const endpointType of v === 0 ? [1] : [1, 2, 3]) {
      const body = { includeClusterAuthorizedOperations: true, endpointType };
      g.ask(describeClusterApi, v, `type ${endpointType} on a controller`, body, options);
    }
  }
  const snapshotId = { endOffset: 1, epoch: 1 };
  const partitions = [{ partition: 0, currentLeaderEpoch: 0, snapshotId, position: 0 }];
  const topics = [{ name: '__cluster_metadata', partitions }];
  for (const v of versionsOf(fetchSnapshotApi)) {
    g.ask(fetchSnapshotApi, v, 'another cluster', { clusterId: 'another', topics }, options);
    g.ask(fetchSnapshotApi, v, 'an old epoch', { topics }, options);
  }
}
