/** Generates `partition-error` faults for the APIs that the workload uses. */
import { pickOne } from '../../../base/pick.ts';
import type { RandomStream } from '../../../host/random.ts';
import { groupsOf } from '../../../kafka-suite/config/group.ts';
import { hasTransactions } from '../../../kafka-suite/config/workload.ts';
import { partitionError } from '../../../kafka-suite/faults/kinds/partition-error.ts';
import type { FailingApi } from '../../../kafka-suite/faults/partition-errors.ts';
import type { Fault } from '../../faults/registry.ts';
import type { Scenario } from '../../scenario/scenario.ts';

const durationMs = 5_000;
/** Commits, rebalances and elections can be far apart. */
const requestWaitMs = 30_000;

export function generatePartitionErrors(scenario: Scenario, random: RandomStream): Fault[] {
  const { everyMs, targets = ['all brokers'] } = scenario.faults.random!;
  const { chaosMs } = scenario.phases;
  const apis = apisOf(scenario);
  const meanMs = Math.max(everyMs, pickOne([2_000, 6_000, 20_000], random));
  const step = (): number => 1 + random.int(2 * meanMs);
  // The last tenth of the phase is left for the requests that they wait for.
  const lastMs = Math.max(1, Math.floor(chaosMs * 0.9));
  const faults: Fault[] = [];
  for (let atMs = random.int(Math.min(meanMs, lastMs)); atMs < lastMs; atMs += step()) {
    const fault = partitionError.schema.parse({
      ...partitionError.generate(random),
      kind: partitionError.name,
      atMs,
      waitMs: requestWaitMs,
      api: pickOne(apis, random),
      target: pickOne(targets, random),
      durationMs: Math.min(durationMs, chaosMs - atMs),
    });
    faults.push(fault);
  }
  return faults;
}

function apisOf({ cluster, workload }: Scenario): FailingApi[] {
  const commits = groupsOf(workload).map((group) => group.commits);
  // Producers of transaction protocol v2 leave AddPartitionsToTxn to the brokers (KIP-890).
  const hasProtocol1 =
    (cluster.settings.transactionVersion ?? 2) < 2 ||
    [workload, ...(workload.each ?? [])].some(
      (one) => one.transactions && one.transactions.protocol === 1,
    );
  const isUsed: Record<FailingApi, boolean> = {
    Produce: workload.acks !== 0,
    Fetch: true,
    OffsetCommit: commits.some((one) => one !== 'with-results'),
    OffsetFetch: commits.length > 0,
    TxnOffsetCommit: commits.includes('with-results'),
    AddPartitionsToTxn: hasTransactions(workload) && hasProtocol1,
    WriteTxnMarkers: hasTransactions(workload),
  };
  return (Object.keys(isUsed) as FailingApi[]).filter((api) => isUsed[api]);
}
