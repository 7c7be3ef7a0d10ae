import { beforeAll, describe, expect, it } from 'vitest';
import { produceApi } from '../../../src/kafka/protocol/apis/00-produce.ts';
import { fetchApi } from '../../../src/kafka/protocol/apis/01-fetch.ts';
import { metadataApi } from '../../../src/kafka/protocol/apis/03-metadata.ts';
import { offsetCommitApi } from '../../../src/kafka/protocol/apis/08-offset-commit.ts';
import { offsetFetchApi } from '../../../src/kafka/protocol/apis/09-offset-fetch.ts';
import { findCoordinatorApi } from '../../../src/kafka/protocol/apis/10-find-coordinator.ts';
import { listGroupsApi } from '../../../src/kafka/protocol/apis/16-list-groups.ts';
import { apiVersionsApi } from '../../../src/kafka/protocol/apis/18-api-versions.ts';
import { initProducerIdApi } from '../../../src/kafka/protocol/apis/22-init-producer-id.ts';
import { describeAclsApi } from '../../../src/kafka/protocol/apis/29-describe-acls.ts';
import { createAclsApi } from '../../../src/kafka/protocol/apis/30-create-acls.ts';
import { deleteAclsApi } from '../../../src/kafka/protocol/apis/31-delete-acls.ts';
import { listTransactionsApi } from '../../../src/kafka/protocol/apis/66-list-transactions.ts';
import { consumerGroupHeartbeatApi } from '../../../src/kafka/protocol/apis/68-consumer-group-heartbeat.ts';
import { describeTopicPartitionsApi } from '../../../src/kafka/protocol/apis/75-describe-topic-partitions.ts';
import { apiByKey } from '../../../src/kafka/protocol/apis.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import { buildBatch } from '../../../src/kafka/records/builder.ts';
import { defaultsOf } from '../protocol/arbitraries.ts';
import { denials, onController, readTopic, requirements, seeTopic, writeTopic } from './rights.ts';
import { acl, errorsIn, ports, securedCluster, securityOf } from './secured.ts';

const authorizer = { superUsers: ['User:root'], allowEveryoneIfNoAclFound: false };
const everything = ['all topic *', 'all group *', 'all cluster', 'all transactionalId *'];

describe('every API against every missing right', () => {
  it.each(Object.entries(ports))('on the %s listener', async (listener, port) => {
    const users = Array.from({ length: 400 }, (_, n) => `u${n}`);
    const { cluster, as, grant } = await securedCluster(
      securityOf([...users, 'root'], { authorizer }),
    );
    const { topicId } = await cluster
      .createTopic('doomed', 1, 1)
      .then(
        async () =>
          (await cluster.call(1, metadataApi, 12, { topics: [{ name: 'orders' }] })).topics[0],
      );
    await cluster.createTopic('unread', 1, 1);
    await cluster.call(1, findCoordinatorApi, 1, { key: 'g' });
    await cluster.run(1);
    await cluster.call(1, offsetCommitApi, 8, {
      groupId: 'kept',
      topics: [{ name: 'unread', partitions: [{ partitionIndex: 0, committedOffset: 0 }] }],
    });
    const table = {
      ...requirements(topicId, cluster.wallMs),
      ...(listener === 'controller' && onController),
    };
    const holding = async (rights) => {
      const user = users.pop();
      await grant(rights.map((right) => acl(user, right)));
      return as(user, port);
    };
    const wrong = [];
    const { apiKeys } = await (await as('root', port)).call(apiVersionsApi, 0, {});
    for (const { apiKey, minVersion, maxVersion } of apiKeys) {
      const api = apiByKey.get(apiKey);
      expect(table[api.name], `the rights for ${api.name}`).toBeDefined();
      for (const [
        needs,
        fields,
        { also, only, code, since = Math.max(minVersion, api.minVersion), until = maxVersion } = {},
      ] of table[api.name]) {
        const check = async (rights, expected) => {
          const peer = await holding(rights);
          for (let version = since; version <= until; version++) {
            const response = await peer.call(api, version, {
              ...defaultsOf(api.request.fields),
              ...fields,
            });
            const found =
              typeof response === 'string'
                ? response
                : errorsIn(response).filter((one) => Object.values(denials).includes(one));
            if (String(found) !== String(expected))
              wrong.push(`${api.name} v${version} with ${rights}: ${found}`);
          }
        };
        for (const need of needs) {
          const others = only ? [] : [...everything, ...(also ? [also] : [])];
          await check([...others, `!${need}`], [code ?? denials[need.split(' ')[1]]]);
        }
        await check(needs, []);
      }
    }
    expect(wrong).toEqual([]);
  });
});

describe('the authorizer', () => {
  let kit: Awaited<ReturnType<typeof securedCluster>>;
  const names = ['orders', 'orders-eu', 'secret'];
  const seen = async (peer) =>
    (await peer.call(metadataApi, 12, { topics: null })).topics.map(({ name }) => name).sort();
  beforeAll(async () => {
    kit = await securedCluster(
      securityOf(['root', 'a', 'b', 'c', 'd', 'e', 'f', 'g'], { authorizer }),
    );
    for (const name of names.slice(1)) await kit.cluster.createTopic(name, 1, 1);
  });

  it('matches prefixes, wildcards and hosts, and lets DENY win', async () => {
    await kit.grant([
      acl('a', 'read topic ord*'),
      acl('b', 'all topic *'),
      acl('b', '!describe topic orders-*'),
      acl('c', seeTopic, 'client'),
      acl('c', 'all topic secret', 'elsewhere'),
    ]);
    const visible = [];
    for (const user of ['a', 'b', 'c', 'd', 'root']) visible.push(await seen(await kit.as(user)));
    expect(visible).toEqual([['orders', 'orders-eu'], ['orders', 'secret'], ['orders'], [], names]);
  });

  it('tells a client its operations, and no name by a cursor or an id', async () => {
    const peer = await kit.as('a');
    const { topics } = await peer.call(metadataApi, 12, {
      topics: [{ name: 'orders' }],
      includeTopicAuthorizedOperations: true,
    });
    expect(topics[0].topicAuthorizedOperations).toBe((1 << 3) | (1 << 8));
    const page = await peer.call(describeTopicPartitionsApi, 0, {
      topics: [],
      responsePartitionLimit: 2,
    });
    expect(page).toMatchObject({
      topics: [{ name: 'orders' }, { name: 'orders-eu' }],
      nextCursor: null,
    });
    const [{ topicId }] = (
      await kit.cluster.call(1, metadataApi, 12, { topics: [{ name: 'secret' }] })
    ).topics;
    const byId = await peer.call(metadataApi, 12, { topics: [{ name: null, topicId }] });
    expect(byId.topics).toMatchObject([{ name: null, errorCode: denials.topic }]);
    expect((await peer.call(metadataApi, 0, { topics: [{ name: 'secret' }] })).topics).toHaveLength(
      1,
    );
  });

  it('writes the allowed topics of a request and not the others', async () => {
    await kit.grant([acl('e', writeTopic)]);
    const records = buildBatch({ records: [kit.cluster.record('x')] });
    const topicData = ['secret', 'orders'].map((name) => ({
      name,
      partitionData: [{ index: 0, records }],
    }));
    const peer = await kit.as('e');
    expect(
      errorsIn(await peer.call(produceApi, 9, { acks: 1, timeoutMs: 100, topicData })),
    ).toEqual([denials.topic]);
    peer.channel.sendOneWay(produceApi, 9, { acks: 0, timeoutMs: 100, topicData });
    await kit.cluster.run(1);
    expect(peer.channel.connected).toBe(false);
    expect((await kit.cluster.fetch(1, 'orders', 0, 0)).values).toEqual(['x', 'x']);
    expect((await kit.cluster.fetch(1, 'secret', 0, 0)).values).toEqual([]);
    expect(kit.cluster.warnings.join()).toContain(
      '"User:e" has no ACL for write on topic "secret"',
    );
  });

  it('stops a fetch session when its right is deleted', async () => {
    await kit.grant([acl('f', readTopic)]);
    const peer = await kit.as('f');
    const base = { maxWaitMs: 0, minBytes: 0 };
    const topics = [
      { topic: 'orders', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }] },
    ];
    const { sessionId } = await peer.call(fetchApi, 12, { ...base, topics, sessionEpoch: 0 });
    const { filterResults } = await kit.cluster.call(1, deleteAclsApi, 3, {
      filters: [{ ...acl('f', readTopic), patternType: 2, operation: 1 }],
    });
    expect(filterResults[0].matchingAcls).toHaveLength(1);
    const { responses } = await peer.call(fetchApi, 12, {
      ...base,
      topics: [],
      sessionId,
      sessionEpoch: 1,
    });
    expect(responses[0].partitions).toMatchObject([
      { errorCode: denials.topic, records: { length: 0 } },
    ]);
  });

  it('matches a pattern, and lists groups, offsets and transactions, by what is visible', async () => {
    const { cluster } = kit;
    for (const keyType of [0, 1])
      await cluster.call(1, findCoordinatorApi, 1, { key: 'g', keyType });
    await cluster.run(1);
    const topics = names.map((name) => ({
      name,
      partitions: [{ partitionIndex: 0, committedOffset: 0 }],
    }));
    for (const id of ['mine', 'other']) {
      await cluster.call(1, offsetCommitApi, 8, { groupId: id, topics });
      await cluster.call(1, initProducerIdApi, 4, {
        transactionalId: id,
        transactionTimeoutMs: 1000,
      });
      await cluster.run(1);
      await cluster.call(1, initProducerIdApi, 4, {
        transactionalId: id,
        transactionTimeoutMs: 1000,
      });
    }
    await kit.grant(
      ['read group mine', 'describe transactionalId mine', readTopic].map((right) =>
        acl('g', right),
      ),
    );
    const peer = await kit.as('g');
    expect((await peer.call(listGroupsApi, 4, {})).groups).toMatchObject([{ groupId: 'mine' }]);
    const listed = await peer.call(listTransactionsApi, 0, {
      stateFilters: [],
      producerIdFilters: [],
    });
    expect(listed.transactionStates).toMatchObject([{ transactionalId: 'mine' }]);
    expect(
      (await peer.call(offsetFetchApi, 7, { groupId: 'mine', topics: null })).topics,
    ).toMatchObject([{ name: 'orders' }]);
    const joined = await peer.call(consumerGroupHeartbeatApi, 1, {
      groupId: 'mine',
      memberId: 'm',
      memberEpoch: 0,
      rebalanceTimeoutMs: 1000,
      subscribedTopicRegex: '.*',
      topicPartitions: [],
    });
    expect(joined.assignment.topicPartitions).toHaveLength(1);
  });

  it('opens only resources without ACLs with allow.everyone.if.no.acl.found', async () => {
    const open = await securedCluster(
      securityOf(['a'], { authorizer: { ...authorizer, allowEveryoneIfNoAclFound: true } }),
    );
    const peer = await open.as('a');
    expect(await seen(peer)).toEqual(['orders']);
    await open.grant([acl('b', writeTopic)]);
    expect(await seen(peer)).toEqual([]);
  });

  it('is reported as absent if it is', async () => {
    const { cluster } = await securedCluster(securityOf([]));
    const created = await cluster.call(1, createAclsApi, 3, { creations: [acl('a', readTopic)] });
    const described = await cluster.call(1, describeAclsApi, 3, acl('a', readTopic));
    expect(errorsIn([created, described])).toEqual([errorCode.securityDisabled]);
  });
});
