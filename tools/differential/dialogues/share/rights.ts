/** What users without some rights see of a share group that has records in flight. */

import { findCoordinatorApi } from '../../../../src/kafka/protocol/apis/10-find-coordinator.ts';
import { createAclsApi } from '../../../../src/kafka/protocol/apis/30-create-acls.ts';
import { acknowledgeType } from '../../../../src/kafka/protocol/share-fields.ts';
import { acl } from '../../../../test/kafka/security/secured.ts';
import { saslUsers } from '../../clusters.ts';
import { type Group, type Step, step } from '../../dialogue.ts';
import { login } from '../security.ts';
import { foreignId } from '../vocabulary.ts';
import { ShareDialogue, type ShareGroup } from './kit.ts';
import { type Ack, outcome, Session } from './session.ts';

const acks: Ack[] = [[0, 2, acknowledgeType.accept]];

const requests: Record<string, (s: ShareGroup, a: Session) => Step> = {
  ShareGroupHeartbeat: (s) => s.joins('b'),
  ShareGroupDescribe: (s) => s.described(),
  ShareFetch: (_, a) => a.fetch({ acks }),
  ShareAcknowledge: (_, a) => a.acknowledge(...acks),
  'DescribeShareGroupOffsets of all topics': (s) => s.offsets(),
  DescribeShareGroupOffsets: (s) => s.offsets([{ topicName: s.topic, partitions: [0] }]),
  AlterShareGroupOffsets: (s) => s.startsAt(5),
  DeleteShareGroupOffsets: (s) => s.deletesOffsets(),
  FindCoordinator: () =>
    step(findCoordinatorApi, 6, { keyType: 2, coordinatorKeys: [`g:${foreignId}:0`] }),
};

export function shareRights(): Group {
  const g = new ShareDialogue('rights');
  g.isSecured = true;
  const creations = [
    acl('viewer', 'describe group *'),
    acl('viewer', 'describe topic *'),
    acl('writer', 'all group *'),
  ];
  g.prepare(createAclsApi, 3, { creations });
  for (const user of saslUsers) {
    for (const [name, request] of Object.entries(requests)) {
      g.reads(`${name}: a share group, as ${user}`, (s) => {
        const a = new Session(s);
        return [
          s.startsAt(0, [0, 1]),
          ...(name === 'ShareGroupDescribe' ? s.stable() : []),
          a.fetch({ maxRecords: 3 }),
          { ...request(s, a), on: user, sasl: login(user) },
          ...outcome(s),
        ];
      });
    }
  }
  return g;
}
