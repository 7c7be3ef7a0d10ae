import { describe, expect, it } from 'vitest';
import { CoordinatorLink, type Lane } from '../../../../src/kafka/client/group/coordinator-link.ts';
import { findCoordinatorApi } from '../../../../src/kafka/protocol/apis/10-find-coordinator.ts';
import { heartbeatApi } from '../../../../src/kafka/protocol/apis/12-heartbeat.ts';
import { GroupLab } from './group-lab.ts';

async function linked() {
  const lab = new GroupLab(1, 2);
  const link = new CoordinatorLink(await lab.parts({ metadataTimeoutMs: 500 }), 'g');
  const heard: string[] = [];
  const body = { groupId: 'g', generationId: 1, memberId: 'm' };
  const send = (lane: Lane = 'offsets') =>
    link.send(heartbeatApi, body, { timeoutUs: 500_000, lane }, (_, failure) =>
      heard.push(`${lane} ${failure ?? 'answered'}`),
    );
  return { lab, link, heard, send };
}

describe('the link to a coordinator', () => {
  it('looks it up once for all who wait, and lets no lane wait for another', async () => {
    const { lab, heard, send } = await linked();
    lab.upset(heartbeatApi, 'silence');
    send('offsets');
    send('heartbeats');
    await lab.pass(1);
    expect(heard).toEqual(['heartbeats answered', 'offsets no-answer']);
    expect(lab.cluster.seen(findCoordinatorApi)).toMatchObject([
      { body: { coordinatorKeys: ['g'], keyType: 0 } },
    ]);
  });

  it('sends nothing once it is closed', async () => {
    const { lab, link, send } = await linked();
    const requests: string[] = [];
    send();
    link.close();
    link.onRequest = (api) => void requests.push(api);
    send();
    await lab.pass(1);
    expect([requests, lab.count(heartbeatApi)]).toEqual([[], 0]);
  });

  it.each<[string, (lab: GroupLab) => void]>([
    ['there is none', (lab) => lab.upset(findCoordinatorApi, 'coordinatorNotAvailable')],
    ['the look-up is not answered', (lab) => lab.upset(findCoordinatorApi, 'silence')],
    ['no broker can look it up', (lab) => lab.cluster.maxVersions.set(findCoordinatorApi.key, -1)],
    [
      'the coordinator is down',
      (lab) => {
        lab.group.coordinator = 1;
        lab.cluster.world.machine('b1').crash();
      },
    ],
    ['no broker is up', (lab) => lab.cluster.world.machine('b0').crash()],
  ])('has certainly sent nothing where %s', async (_, arrange) => {
    const { lab, heard, send } = await linked();
    arrange(lab);
    send();
    await lab.pass(11);
    expect([heard, lab.count(heartbeatApi)]).toEqual([['offsets not-sent'], 0]);
  });

  it.each([
    ['it looks', findCoordinatorApi, 0],
    ['it waits for an answer', heartbeatApi, 1],
  ])('that is closed while %s tells and sends nothing more', async (_, api, sent) => {
    const { lab, link, heard, send } = await linked();
    send();
    while (lab.count(api) === 0) await lab.pass(0.0005);
    link.close();
    await lab.pass(1);
    expect([heard, lab.count(heartbeatApi), link.version(heartbeatApi)]).toEqual([[], sent, -1]);
  });

  it('knows versions and features only while it is connected, and sends nothing late', async () => {
    const { lab, link, heard, send } = await linked();
    const known = () => [link.version(heartbeatApi), link.feature('f')];
    lab.cluster.maxVersions.set(findCoordinatorApi.key, 3);
    lab.upset(findCoordinatorApi, 'none');
    for (const [lane, expected] of [
      ['heartbeats', [-1, null]],
      ['offsets', [4, 0]],
    ] as const) {
      send(lane);
      await lab.pass(1);
      expect(known()).toEqual(expected);
    }
    send('rebalances');
    link.lost();
    await lab.pass(1);
    expect([heard.at(-1), known()]).toEqual(['rebalances not-sent', [-1, null]]);
  });
});
