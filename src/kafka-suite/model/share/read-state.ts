/** Reads the requests that initialize, read and write state at the share coordinator. */
import type { Uuid } from '../../../base/ids.ts';
import { initializeShareGroupStateApi } from '../../../kafka/protocol/apis/83-initialize-share-group-state.ts';
import { readShareGroupStateApi } from '../../../kafka/protocol/apis/84-read-share-group-state.ts';
import { writeShareGroupStateApi } from '../../../kafka/protocol/apis/85-write-share-group-state.ts';
import { readShareGroupStateSummaryApi } from '../../../kafka/protocol/apis/87-read-share-group-state-summary.ts';
import type { Exchange } from './exchanges.ts';
import type { PartitionFacts, StateCall } from './facts.ts';
import { recordAt, type ShareTraffic } from './traffic.ts';

type Topics = readonly {
  readonly topicId: Uuid;
  readonly partitions: readonly (Partial<StateCall> & { partition: number; errorCode?: number })[];
}[];

type Result = Topics[number]['partitions'][number] & { readonly topicId: Uuid };

const noState = { leaderEpoch: -1, stateEpoch: -1, startOffset: -1, stateBatches: [] };

export function readState(traffic: ShareTraffic): void {
  const { exchanges, parts } = traffic;
  const reader =
    (add: (partition: PartitionFacts, call: StateCall) => void) =>
    ({ groupId, topics }: { groupId: string; topics: Topics }, at: Exchange) => {
      const group = traffic.groups.get(groupId);
      if (group === undefined) return null;
      const sender = parts.nodeOf(at.by);
      const readers = topics.flatMap(({ topicId, partitions }) =>
        partitions.map((asked) => {
          const partition = traffic.partition(group, topicId, asked.partition);
          const endNow = (): number => parts.logs.find(partition.coordinator)?.committed.end ?? 0;
          const end = endNow();
          const call: StateCall = {
            ...noState,
            ...asked,
            at,
            sender,
            code: null,
            hasCommitted: false,
          };
          add(partition, call);
          return (results: Result[]): void => {
            // Several entries for one partition get a result each, or from Kafka one for all.
            const [result, next] = results.filter(
              (one) => one.topicId === topicId && one.partition === asked.partition,
            );
            if (next) results.splice(results.indexOf(result!), 1);
            call.code = result?.errorCode ?? null;
            call.hasCommitted = endNow() > end;
            if (at.api.startsWith('Read'))
              Object.assign(call, result, { leaderEpoch: call.leaderEpoch });
            call.stateBatches = call.stateBatches.map((one) => ({ ...one }));
            if (at.api === readShareGroupStateApi.name && call.code === 0 && sender >= 0)
              partition.loads.push(call);
          };
        }),
      );
      return ({ results }: { results: Topics }): void => {
        const all = results.flatMap(({ topicId, partitions }) =>
          partitions.map((one) => ({ ...one, topicId })),
        );
        for (const read of readers) read(all);
      };
    };
  exchanges.on(
    initializeShareGroupStateApi,
    reader(({ initializations, logs }, call) =>
      initializations.push(Object.assign(call, { logEnd: logs.committed.end })),
    ),
  );
  exchanges.on(
    readShareGroupStateApi,
    reader(({ reads }, call) => reads.push(call)),
  );
  exchanges.on(
    readShareGroupStateSummaryApi,
    reader(({ summaries }, call) => summaries.push(call)),
  );
  exchanges.on(
    writeShareGroupStateApi,
    reader((partition, of) => {
      partition.writes.push(of);
      for (const batch of of.stateBatches)
        for (let offset = batch.firstOffset; offset <= batch.lastOffset; offset++)
          recordAt(partition, offset).writes.push({ batch, of });
    }),
  );
}
