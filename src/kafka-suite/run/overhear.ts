/** Shows what nodes and clients say to each other to the judge, and to triggers. */

import type { Micros } from '../../base/ids.ts';
import { msToMicros } from '../../base/time.ts';
import type { Judge } from '../../harness/check/judge.ts';
import type { FaultExecutor } from '../../harness/faults/executor.ts';
import type { Coverage } from '../../harness/search/coverage/coverage.ts';
import type { InitProducerIdRequest } from '../../kafka/protocol/apis/22-init-producer-id.ts';
import { readAll, type Said } from '../../kafka/rpc/tap.ts';
import type { World } from '../../sim/world.ts';
import type { Demand, Receipt, Statement } from '../checks/requests.ts';
import type { ClusterPlan } from '../config/cluster.ts';
import type { Plan } from '../config/plan.ts';
import type { Scenario } from '../config/scenario.ts';
import { machineOfPeer } from '../faults/requests.ts';
import { type Answered, sightOf } from '../faults/sights.ts';
import type { Observer } from '../services/observe/observer.ts';

interface Overheard {
  readonly scenario: Scenario;
  readonly plan: Plan;
  readonly world: World;
  readonly cluster: ClusterPlan;
  readonly judge: Judge;
  readonly observer: Observer;
  readonly faults: FaultExecutor;
  readonly coverage: Coverage | null;
  readonly healingUs: Micros;
  lateFencingUs: Micros;
  putOffCalm(untilUs: Micros): void;
}

type Readers = Map<string, (said: Said) => void>;

/** From now on, until what it returns is called. */
export function overhear(trial: Overheard): () => void {
  const { cluster, coverage, faults, judge, world } = trial;
  const nodes = new Map(cluster.nodes.map(({ machine, config }) => [machine, config.nodeId]));
  const sent: Readers = new Map();
  const takenUp: Readers = new Map();
  const answered: Readers = new Map();
  const read = (readers: Readers, api: string, show: (said: Said) => void): void => {
    const others = readers.get(api);
    readers.set(api, (said) => {
      others?.(said);
      // What a process says after it has ended itself, to the end of the event, nobody hears.
      if (world.machine(said.machine).state === 'running') show(said);
    });
  };
  for (const [api, show] of judge.demands) {
    read(sent, api, ({ machine, request }) =>
      show({ atUs: world.now, machine, request } as Demand),
    );
  }
  for (const [api, show] of judge.receipts) {
    read(takenUp, api, ({ machine, request }) =>
      show({ atUs: world.now, node: nodes.get(machine), request } as Receipt),
    );
  }
  for (const [api, show] of judge.statements) {
    read(answered, api, ({ machine, request, answer, isClosed }) =>
      show({ atUs: world.now, node: nodes.get(machine), request, answer, isClosed } as Statement),
    );
  }
  trial.observer.listen((when, api, show) =>
    read(when === 'request' ? takenUp : answered, api, show),
  );
  read(answered, 'InitProducerId', ({ isClosed, request }) => {
    const { transactionalId } = request as InitProducerIdRequest;
    if (isClosed === true && transactionalId !== null) trial.lateFencingUs = world.now;
  });
  for (const api of awaitedApis(trial)) {
    read(answered, api, ({ isClosed, machine, peer }) => {
      if (isClosed === true) return;
      const asker = machineOfPeer(peer);
      const moment: Answered = { kind: 'answered', node: nodes.get(machine)!, api, asker };
      faults.observe(moment);
      coverage?.see(moment);
    });
  }
  const timedOut: Readers = new Map([['Fetch', (said) => noteLateFollower(trial, said)]]);
  return readAll({ sent, takenUp, answered, timedOut });
}

/**
 * A follower whose leader gave up their connection during a fault hears of that by its time-out
 * alone. It may count as in sync until then, and acks=all waits for it.
 */
function noteLateFollower(trial: Overheard, { machine, peer }: Said): void {
  const { cluster, healingUs, world } = trial;
  const follower = cluster.nodes.find((node) => node.machine === machine);
  const isOfLeader = cluster.bootstrap.some(({ host, port }) => peer === `${host}:${port}`);
  if (follower === undefined || !isOfLeader) return;
  const { replicaFetchBackoffMs, replicaSocketTimeoutMs } = follower.config.settings;
  const askedUs = world.now - msToMicros(replicaSocketTimeoutMs);
  if (askedUs < healingUs) trial.putOffCalm(world.now + msToMicros(replicaFetchBackoffMs));
}

function awaitedApis({ plan, scenario }: Overheard): ReadonlySet<string> {
  const triggers = [
    ...plan.faults.flatMap(({ when }) => when ?? []),
    ...scenario.sometimes.filter((hope) => typeof hope !== 'string'),
  ];
  return new Set(triggers.flatMap(({ seen }) => sightOf(seen).apis));
}
