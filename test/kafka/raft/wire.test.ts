import { describe, expect, it } from 'vitest';
import { zeroUuid } from '../../../src/base/ids.ts';
import { fetchApi } from '../../../src/kafka/protocol/apis/01-fetch.ts';
import { voteApi } from '../../../src/kafka/protocol/apis/52-vote.ts';
import { beginQuorumEpochApi } from '../../../src/kafka/protocol/apis/53-begin-quorum-epoch.ts';
import { endQuorumEpochApi } from '../../../src/kafka/protocol/apis/54-end-quorum-epoch.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import {
  decodeRequest,
  decodeResponse,
  encodeRequest,
  encodeResponse,
} from '../../../src/kafka/protocol/message.ts';
import type { Api, RequestInput, ResponseInput } from '../../../src/kafka/protocol/schema.ts';
import type { RaftRequest, RaftResponse } from '../../../src/kafka/raft/messages.ts';
import * as wire from '../../../src/kafka/raft/wire.ts';

const clusterId = 'AAAAAAAAAAAAAAAAAAAACA';
const sender = {
  clusterId,
  listenerName: 'CONTROLLER',
  endpointOf: (nodeId: number) => (nodeId === 1 ? { nodeId, host: 'm1', port: 9093 } : undefined),
};
const one = { id: 1, directoryId: 'AAAAAAAAAAAAAAAAAAABAQ' };
const two = { id: 2, directoryId: 'AAAAAAAAAAAAAAAAAAABAg' };

function asked<A extends Api>(api: A, version: number, body: RequestInput<A>) {
  const frame = encodeRequest(api, version, 7, 'test', body);
  return decodeRequest(api, version, frame.subarray(4)).body;
}

function answered<A extends Api>(api: A, version: number, body: ResponseInput<A>) {
  const frame = encodeResponse(api, version, 7, body);
  return decodeResponse(api, version, frame.subarray(4)).body;
}

const vote: RaftRequest & { kind: 'vote' } = {
  kind: 'vote',
  epoch: 5,
  candidate: one,
  voter: two,
  lastEpoch: 4,
  lastOffset: 123,
  preVote: true,
};
const fetch: RaftRequest & { kind: 'fetch' } = {
  kind: 'fetch',
  epoch: 5,
  replica: two,
  fetchOffset: 9,
  lastFetchedEpoch: 3,
  maxWaitUs: 500_000,
  maxBytes: 8_388_608,
  highWatermark: -1,
};
const begin: RaftRequest & { kind: 'begin-quorum-epoch' } = {
  kind: 'begin-quorum-epoch',
  epoch: 5,
  leaderId: 1,
  voter: two,
};
const end: RaftRequest & { kind: 'end-quorum-epoch' } = {
  kind: 'end-quorum-epoch',
  epoch: 5,
  leaderId: 1,
  preferredCandidates: [two, one],
};

describe('requests come back from the wire as they were', () => {
  it('Vote, BeginQuorumEpoch, EndQuorumEpoch, Fetch', () => {
    expect(wire.readVote(clusterId, asked(voteApi, 2, wire.voteRequest(sender, vote)))).toEqual(
      vote,
    );
    const begun = asked(beginQuorumEpochApi, 1, wire.beginRequest(sender, begin));
    expect(wire.readBegin(clusterId, begun)).toEqual(begin);
    const ended = asked(endQuorumEpochApi, 1, wire.endRequest(sender, end));
    expect(wire.readEnd(clusterId, ended)).toEqual(end);
    const fetched = asked(fetchApi, 18, wire.fetchRequest(sender, fetch));
    expect(wire.readFetch(clusterId, fetched)).toEqual(fetch);
  });

  it('without what an old version cannot say', () => {
    const voted = asked(voteApi, 0, wire.voteRequest(sender, vote));
    const unknown = { id: 1, directoryId: zeroUuid };
    const voter = { id: -1, directoryId: zeroUuid };
    expect(wire.readVote(clusterId, voted)).toEqual({
      ...vote,
      candidate: unknown,
      voter,
      preVote: false,
    });
    const fetched = asked(fetchApi, 17, wire.fetchRequest(sender, fetch));
    const highWatermark = Number.MAX_SAFE_INTEGER;
    expect(wire.readFetch(clusterId, fetched)).toEqual({ ...fetch, highWatermark });
  });
});

describe('a request', () => {
  const { invalidRequest, inconsistentClusterId } = errorCode;
  const voting = asked(voteApi, 2, wire.voteRequest(sender, vote));
  const fetching = asked(fetchApi, 18, wire.fetchRequest(sender, fetch));

  it.each([
    ['of no cluster is taken', { clusterId: null }, null],
    ['of another cluster is refused', { clusterId: 'other' }, inconsistentClusterId],
    ['about no topic is refused', { topics: [] }, invalidRequest],
  ])('%s', (_, look, code) => {
    const begun = asked(beginQuorumEpochApi, 1, wire.beginRequest(sender, begin));
    const ended = asked(endQuorumEpochApi, 1, wire.endRequest(sender, end));
    expect(wire.readBegin(clusterId, { ...begun, ...look })).toEqual(code ?? begin);
    expect(wire.readEnd(clusterId, { ...ended, ...look })).toEqual(code ?? end);
    expect(wire.readFetch(clusterId, { ...fetching, ...look })).toEqual(code ?? fetch);
  });

  it('about anything but the one partition of the metadata is refused', () => {
    const spoilt = <Topic extends { partitions: readonly object[] }>(
      topics: Topic[],
    ): Topic[][] => [
      [...topics, ...topics],
      topics.map((topic) => ({ ...topic, topicName: 'other', topicId: zeroUuid })),
      topics.map((topic) => ({ ...topic, partitions: [...topic.partitions, ...topic.partitions] })),
      topics.map((topic) => ({
        ...topic,
        partitions: [{ ...topic.partitions[0], partition: 1, partitionIndex: 1 }],
      })),
    ];
    for (const topics of spoilt(voting.topics))
      expect(wire.readVote(clusterId, { ...voting, topics })).toBe(invalidRequest);
    for (const topics of spoilt(fetching.topics))
      expect(wire.readFetch(clusterId, { ...fetching, topics })).toBe(invalidRequest);
  });

  it('to fetch names its replica where its version does, and gets the lower of its limits', () => {
    const body = { ...fetching, replicaId: 7, replicaState: { replicaId: 0, replicaEpoch: -1 } };
    const read = (version: number, maxBytes: number) =>
      wire.readFetch(clusterId, asked(fetchApi, version, { ...body, maxBytes }));
    expect(read(14, 10)).toMatchObject({ replica: { id: 7 }, maxBytes: 10 });
    expect(read(15, 9_000_000)).toMatchObject({ replica: { id: 0 }, maxBytes: 8_388_608 });
  });

  it('of a leader tells where it listens, and in version 0 names successors by id', () => {
    const leaderEndpoints = [{ name: 'CONTROLLER', host: 'm1', port: 9093 }];
    expect(wire.beginRequest(sender, begin)).toMatchObject({ leaderEndpoints });
    expect(wire.endRequest(sender, end)).toMatchObject({ leaderEndpoints });
    const partition = { partitionIndex: 0, leaderId: 1, leaderEpoch: 5, preferredSuccessors: [2] };
    const topics = [{ topicName: '__cluster_metadata', partitions: [partition] }];
    expect(wire.readEnd(clusterId, asked(endQuorumEpochApi, 0, { topics }))).toEqual({
      ...end,
      preferredCandidates: [{ id: 2, directoryId: zeroUuid }],
    });
  });
});

describe('answers come back from the wire as they were', () => {
  const answer = { errorCode: 0, epoch: 5, leaderId: 1 };

  it('to elections, with the endpoint of the leader', () => {
    const granted: RaftResponse = { kind: 'vote', ...answer, granted: true };
    const body = answered(voteApi, 2, wire.electionResponse(sender, granted));
    expect(wire.readElectionResponse('vote', body)).toEqual(granted);
    expect(body.nodeEndpoints).toEqual([{ nodeId: 1, host: 'm1', port: 9093 }]);
    const begun: RaftResponse = { kind: 'begin-quorum-epoch', ...answer, errorCode: 74 };
    const beginBody = answered(beginQuorumEpochApi, 1, wire.electionResponse(sender, begun));
    expect(wire.readElectionResponse('begin-quorum-epoch', beginBody)).toEqual(begun);
  });

  it('to a vote that is refused where no leader is known, without an endpoint', () => {
    const refused: RaftResponse = { kind: 'vote', ...answer, leaderId: -1, granted: false };
    const body = answered(voteApi, 2, wire.electionResponse(sender, refused));
    expect([wire.readElectionResponse('vote', body), body.nodeEndpoints]).toEqual([refused, []]);
    expect(wire.readElectionResponse('vote', { ...body, errorCode: 104 })).toBeNull();
  });

  it('to fetches, with records or a diverging epoch', () => {
    const fetched: RaftResponse & { kind: 'fetch' } = {
      kind: 'fetch',
      ...answer,
      highWatermark: 7,
      logStartOffset: 0,
      diverging: null,
      records: Uint8Array.of(1, 2, 3),
    };
    for (const diverging of [
      null,
      { leaderEpoch: 3, endOffset: 8 },
      { leaderEpoch: 0, endOffset: 0 },
    ]) {
      const response = { ...fetched, diverging };
      const body = answered(fetchApi, 18, wire.fetchResponse(sender, response));
      expect(wire.readFetchResponse(body)).toEqual(response);
      expect(body.nodeEndpoints).toEqual([{ nodeId: 1, host: 'm1', port: 9093, rack: null }]);
      expect(wire.readFetchResponse({ ...body, errorCode: 104 })).toBeNull();
    }
  });

  it('but not what says nothing', () => {
    const topics: never[] = [];
    expect(
      wire.readElectionResponse('vote', answered(voteApi, 2, { errorCode: 104, topics })),
    ).toBeNull();
    expect(
      wire.readElectionResponse('vote', answered(voteApi, 2, { errorCode: 0, topics })),
    ).toBeNull();
    expect(wire.readFetchResponse(answered(fetchApi, 18, { responses: [] }))).toBeNull();
  });
});
