/** How many faults of one wave may compete for an event, an API or the fault budget. */
import { destroysData } from '../../../harness/faults/harm.ts';
import type { Cast } from '../../../kafka-suite/faults/targets/target.ts';
import { type Fault, kindOf } from '../../faults/registry.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { eventsOf } from './fit.ts';
import { awaitsSuccessor } from './triggers.ts';

/** Only a client that works causes these. */
export const ofWorkingClients: ReadonlySet<string> = new Set([
  'appended',
  'offset-commit-response',
  'end-txn-response',
  'marker-appended',
  'produce-response',
  'segment-rolled',
  'transaction-ongoing',
  'transaction-prepared',
  'AddPartitionsToTxn',
  'EndTxn',
  'Fetch',
  'OffsetCommit',
  'OffsetFetch',
  'Produce',
  'TxnOffsetCommit',
  'WriteTxnMarkers',
]);

/** Anything else has room for one fault. */
function capacitiesOf({ topology }: Cast): Readonly<Record<string, number>> {
  // A fault at one step of a transaction keeps that producer from the later steps.
  const producers = Math.min(3, topology.transactional.length);
  return {
    'fault budget': 3,
    'node outage': 6,
    appended: 2,
    'offset-commit-response': 2,
    'join-group-response': 2,
    'offset-fetch-response': 2,
    'became-follower': 2,
    'end-txn-response': producers,
    'leader-elected': 3,
    'log-opened': 3,
    'marker-appended': producers + 1,
    'init-producer-id-response': producers + 1,
    'quorum-leader': 5,
    registered: 2,
    'transaction-ongoing': producers + 1,
    'transaction-prepared': producers + 1,
    BrokerHeartbeat: 2,
    Fetch: 3,
    Produce: 3,
    WriteTxnMarkers: 2,
  };
}

/** The faults of the pattern for which there is room in the wave. */
export function admitted(
  pattern: readonly Fault[],
  wave: { readonly faults: readonly Fault[]; readonly traffic: number },
  { faults }: Scenario,
  cast: Cast,
): Fault[] {
  const resourcesOf = (fault: Fault): string[] => [
    ...eventsOf(fault),
    ...(fault.needs === 'recovered' && fault.when === undefined ? ['node outage'] : []),
    ...(destroysData(kindOf(fault, faults.kinds).harm) ? ['fault budget'] : []),
  ];
  const capacities = capacitiesOf(cast);
  const taken = wave.faults.flatMap(resourcesOf);
  const isFree = (resource: string): boolean => {
    const factor = ofWorkingClients.has(resource) ? wave.traffic : 1;
    const capacity = Math.floor(factor * (capacities[resource] ?? 1));
    return taken.filter((one) => one === resource).length < capacity;
  };
  const kept = pattern.filter((fault) => resourcesOf(fault).every(isFree));
  const losesCause = pattern.some(
    (cause) => !kept.includes(cause) && kept.some((next) => awaitsSuccessor(next, cause)),
  );
  return losesCause ? [] : kept;
}
