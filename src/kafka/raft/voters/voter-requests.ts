/**
 * AddRaftVoter and RemoveRaftVoter on the leader, one request at a time. A request is validated,
 * a new voter is probed at its endpoint, and the response waits until the change is committed.
 * After a timeout or a loss of leadership the change may still be committed.
 */
import { type Offset, zeroUuid } from '../../../base/ids.ts';
import { msToMicros } from '../../../base/time.ts';
import type { Timer, Timers } from '../../../host/timers.ts';
import type { NodeConfig } from '../../config.ts';
import type { addRaftVoterApi } from '../../protocol/apis/80-add-raft-voter.ts';
import type { removeRaftVoterApi } from '../../protocol/apis/81-remove-raft-voter.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { RequestOf } from '../../protocol/schema.ts';
import { notLeader, type Rejection, timedOut } from './changing.ts';
import { controllerListenerName } from './endpoints.ts';
import type { VoterChange } from './voter-set.ts';

type Respond = (response: Rejection) => void;

/** What the requests need of the quorum. */
export interface ChangingQuorum {
  rejectionOf(change: VoterChange): Rejection | null;
  /** Calls back with whether that replica responded at that endpoint. */
  probe(change: VoterChange & { kind: 'add' }, done: (isThere: boolean) => void): void;
  /** Calls `appended` with the log end, before anything can be committed. */
  append(change: VoterChange, appended: (endOffset: Offset) => void): void;
}

interface Pending {
  readonly respond: Respond;
  readonly timer: Timer;
  /** The high watermark that commits the change; Infinity until it is appended. */
  endOffset: Offset;
}

const success: Rejection = { errorCode: errorCode.none, errorMessage: null };
const invalid = (errorMessage: string): Rejection => ({
  errorCode: errorCode.invalidRequest,
  errorMessage,
});

export class VoterRequests {
  readonly #timers: Timers;
  readonly #config: NodeConfig;
  readonly #quorum: ChangingQuorum;
  #pending: Pending | null = null;

  constructor(timers: Timers, config: NodeConfig, quorum: ChangingQuorum) {
    this.#timers = timers;
    this.#config = config;
    this.#quorum = quorum;
  }

  add(body: RequestOf<typeof addRaftVoterApi>, respond: Respond): void {
    const name = controllerListenerName(this.#config);
    const listener = body.listeners.find((one) => one.name.toUpperCase() === name.toUpperCase());
    const problem = this.#problemOf(body);
    if (problem !== null || listener === undefined) {
      respond(problem ?? invalid(`The new voter needs an endpoint for the listener ${name}.`));
      return;
    }
    const key = { id: body.voterId, directoryId: body.voterDirectoryId };
    const change = { kind: 'add', key, host: listener.host, port: listener.port } as const;
    const pending = this.#begin(change, respond);
    if (pending === null) return;
    this.#quorum.probe(change, (isThere) => {
      if (this.#pending !== pending) return;
      const absent = `Controller ${key.id} did not respond at ${change.host}:${change.port}.`;
      const rejection = this.#quorum.rejectionOf(change) ?? (isThere ? null : timedOut(absent));
      if (rejection !== null) this.#end(rejection);
      else this.#append(change, pending, body.ackWhenCommitted);
    });
  }

  remove(body: RequestOf<typeof removeRaftVoterApi>, respond: Respond): void {
    const problem = this.#problemOf(body);
    if (problem !== null) {
      respond(problem);
      return;
    }
    const key = { id: body.voterId, directoryId: body.voterDirectoryId };
    const change = { kind: 'remove', key } as const;
    const pending = this.#begin(change, respond);
    if (pending !== null) this.#append(change, pending, true);
  }

  /** This leader's high watermark moved. */
  committed(highWatermark: Offset): void {
    if (this.#pending !== null && highWatermark >= this.#pending.endOffset) this.#end(success);
  }

  notLeading(): void {
    this.#end(notLeader);
  }

  #problemOf(body: RequestOf<typeof removeRaftVoterApi>): Rejection | null {
    const { clusterId } = this.#config;
    if (body.clusterId !== null && body.clusterId !== clusterId) {
      const errorMessage = `The id of this cluster is ${clusterId}.`;
      return { errorCode: errorCode.inconsistentClusterId, errorMessage };
    }
    const isValid = body.voterId >= 0 && body.voterDirectoryId !== zeroUuid;
    return isValid ? null : invalid('A voter needs a node id and a directory id.');
  }

  /** Null if the request was rejected. */
  #begin(change: VoterChange, respond: Respond): Pending | null {
    const busy = this.#pending === null ? null : timedOut('Another voter change is in progress.');
    const rejection = busy ?? this.#quorum.rejectionOf(change);
    if (rejection !== null) {
      respond(rejection);
      return null;
    }
    // As in Kafka, the quorum's own timeout applies and not that of the request.
    const timeoutUs = msToMicros(this.#config.settings.controllerQuorumRequestTimeoutMs);
    const timer = this.#timers.after(timeoutUs, () =>
      this.#end(timedOut('The voter change was not committed in time. It may still take effect.')),
    );
    this.#pending = { respond, timer, endOffset: Number.POSITIVE_INFINITY };
    return this.#pending;
  }

  #append(change: VoterChange, pending: Pending, waitsForCommit: boolean): void {
    this.#quorum.append(change, (endOffset) => {
      pending.endOffset = endOffset;
    });
    if (!waitsForCommit && this.#pending === pending) this.#end(success);
  }

  #end(response: Rejection): void {
    const pending = this.#pending;
    this.#pending = null;
    pending?.timer.cancel();
    pending?.respond(response);
  }
}
