/**
 * A client that sends the requests of the transaction protocol in random order, under its own
 * transactional id: valid ones, repeated ones, those of its previous epoch, and those that come
 * after its transaction has timed out. It writes no records and ignores most results. The checks of
 * requests and responses check what the coordinators do.
 */
import { pickOne } from '../../../base/pick.ts';
import { msToMicros } from '../../../base/time.ts';
import type { Host } from '../../../host/host.ts';
import type { Address } from '../../../host/network.ts';
import type { RandomStream } from '../../../host/random.ts';
import { clientParts } from '../../../kafka/client/client-parts.ts';
import { sleep } from '../disruptions.ts';
import { noClaim, ProbeSession } from './probe-session.ts';

export interface ProbeRole {
  /** Its transactional id, which is also the name of its own group. */
  readonly id: string;
  readonly bootstrap: readonly Address[];
  /** The mean pause between two requests. */
  readonly everyMs: number;
  readonly topics: () => readonly string[];
  /** The workload's groups. Without any, it uses no group coordinator. */
  readonly groups: readonly string[];
  readonly isHealing: () => boolean;
}

type Step = () => Promise<unknown>;

const timeoutsMs = [300, 800, 2_000] as const;
const retryMs = 400;
const longestIdleMs = 3_000;

/** An action is listed as often as its weight says. */
const ofTransactions = [
  ...(['add', 'add', 'add', 'add', 'commit', 'commit', 'commit', 'abort', 'abort'] as const),
  ...(['init', 'bump', 'verify', 'describe', 'repeat', 'repeat', 'repeat', 'idle'] as const),
];
const ofGroups = ['send-offset', 'send-offset', 'send-offset', 'commit-offset'] as const;
const withGroups = [...ofTransactions, ...ofGroups, ...(['fetch', 'fetch', 'fetch'] as const)];

export class TransactionProbe {
  readonly #host: Host;
  readonly #role: ProbeRole;
  readonly #random: RandomStream;
  readonly #session: ProbeSession;
  #last: Step = async () => {};
  #offset = 0;

  /** Runs until healing begins. It then aborts what it or an earlier process left open. */
  constructor(host: Host, role: ProbeRole) {
    const { id, bootstrap } = role;
    this.#host = host;
    this.#role = role;
    this.#random = host.random.stream('transaction-probe');
    const protocol = pickOne([1, 2, 2] as const, this.#random);
    this.#session = new ProbeSession(clientParts({ host, clientId: id, bootstrap }), id, protocol);
    void this.#run();
  }

  async #run(): Promise<void> {
    const { everyMs, isHealing } = this.#role;
    while (!isHealing()) {
      this.#last = this.#next();
      await this.#last();
      // Without a pause, the next request meets a transaction that is still completing.
      if (this.#random.int(3) > 0) await this.#pause(3 * everyMs);
    }
    while (!(await this.#session.init(noClaim, timeoutsMs[0]))) await this.#pause(retryMs);
    this.#session.close();
  }

  #next(): Step {
    const [session, random] = [this.#session, this.#random];
    const { id, groups, topics } = this.#role;
    const mustInit = session.current === noClaim || (session.isFenced && random.int(2) === 0);
    const action = mustInit ? 'init' : pickOne(groups.length ? withGroups : ofTransactions, random);
    const isStale = session.previous !== noClaim && random.int(5) === 0;
    const claim = isStale ? session.previous : session.current;
    const topic = pickOne(topics(), random);
    const offset = { topic, partition: 0, offset: ++this.#offset };
    switch (action) {
      case 'init':
      case 'bump': {
        const timeoutMs = pickOne(timeoutsMs, random);
        return () => session.init(action === 'init' ? noClaim : claim, timeoutMs);
      }
      case 'add':
      case 'verify': {
        const index = pickOne([0, 0, 1], random);
        return () => session.add(claim, topic, index, action === 'verify');
      }
      case 'commit':
      case 'abort':
        return () => session.end(claim, action === 'commit');
      case 'send-offset':
        return () => session.sendOffset(claim, id, offset, random.int(4) > 0);
      case 'commit-offset':
        return () => session.commitOffset(id, offset);
      case 'fetch':
        return () => session.fetchStableOffsets(pickOne([id, ...groups], random));
      case 'describe':
        return () => session.describe();
      case 'idle':
        return () => this.#pause(longestIdleMs);
      case 'repeat':
        return this.#last;
    }
  }

  #pause(longestMs: number): Promise<void> {
    return sleep(this.#host, this.#random.int(msToMicros(longestMs)));
  }
}
