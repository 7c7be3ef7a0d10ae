/** The other replicas as this one speaks to them: a channel each, flat messages out and back. */
import type { NodeId } from '../../base/ids.ts';
import { msToMicros } from '../../base/time.ts';
import type { Host } from '../../host/host.ts';
import type { Address } from '../../host/network.ts';
import type { NodeConfig, Voter } from '../config.ts';
import { fetchApi } from '../protocol/apis/01-fetch.ts';
import { voteApi } from '../protocol/apis/52-vote.ts';
import { beginQuorumEpochApi } from '../protocol/apis/53-begin-quorum-epoch.ts';
import { endQuorumEpochApi } from '../protocol/apis/54-end-quorum-epoch.ts';
import { fetchSnapshotApi } from '../protocol/apis/59-fetch-snapshot.ts';
import type { Api, RequestInput, ResponseOf } from '../protocol/schema.ts';
import { openChannel } from '../rpc/channel.ts';
import type { Channel } from '../rpc/contract.ts';
import type { RaftRequest, RaftResponse } from './messages.ts';
import { readSnapshotResponse, snapshotRequest } from './snapshots/snapshot-wire.ts';
import type { Endpoints } from './voters/endpoints.ts';
import * as wire from './wire.ts';

/** Null: no response, or none that could be understood. */
export type OnAnswer = (response: RaftResponse | null) => void;

export class Peers {
  readonly #host: Host;
  readonly #nodeId: NodeId;
  readonly #endpoints: Endpoints;
  readonly #timeoutUs: number;
  readonly #channels = new Map<NodeId, Channel>();

  constructor(host: Host, config: NodeConfig, endpoints: Endpoints) {
    this.#host = host;
    this.#nodeId = config.nodeId;
    this.#endpoints = endpoints;
    this.#timeoutUs = msToMicros(config.settings.controllerQuorumRequestTimeoutMs);
  }

  /** `onAnswer` is called once, in a later event. */
  send(to: NodeId, request: RaftRequest, onAnswer: OnAnswer): void {
    const channel = this.#channel(to);
    if (channel === null) this.#host.timers.after(0, () => onAnswer(null));
    else this.#send(channel, request, onAnswer);
  }

  /** The same over a connection of its own, to a node that is not a voter yet. */
  sendOnce({ host, port }: Address, request: RaftRequest, onAnswer: OnAnswer): void {
    const channel = this.#open({ host, port });
    this.#send(channel, request, (response) => {
      channel.close();
      onAnswer(response);
    });
  }

  close(): void {
    for (const channel of this.#channels.values()) channel.close();
  }

  #send(channel: Channel, request: RaftRequest, onAnswer: OnAnswer): void {
    const sender = this.#endpoints;
    const call = <A extends Api>(
      api: A,
      body: RequestInput<A>,
      read: (body: ResponseOf<A>) => RaftResponse | null,
    ): void =>
      channel.send(api, api.maxVersion, body, this.#timeoutUs, (response) => {
        const named = response as { readonly nodeEndpoints: readonly Voter[] } | null;
        for (const leader of named?.nodeEndpoints ?? []) sender.learn(leader);
        onAnswer(response === null ? null : read(response));
      });
    switch (request.kind) {
      case 'fetch':
        call(fetchApi, wire.fetchRequest(sender, request), wire.readFetchResponse);
        break;
      case 'fetch-snapshot':
        call(fetchSnapshotApi, snapshotRequest(sender, request), readSnapshotResponse);
        break;
      case 'vote':
        call(voteApi, wire.voteRequest(sender, request), (body) =>
          wire.readElectionResponse(request.kind, body),
        );
        break;
      case 'begin-quorum-epoch':
        call(beginQuorumEpochApi, wire.beginRequest(sender, request), (body) =>
          wire.readElectionResponse(request.kind, body),
        );
        break;
      case 'end-quorum-epoch':
        call(endQuorumEpochApi, wire.endRequest(sender, request), (body) =>
          wire.readElectionResponse(request.kind, body),
        );
        break;
    }
  }

  /** Null while the node's endpoint is not known. */
  #channel(to: NodeId): Channel | null {
    const endpoint = this.#endpoints.endpointOf(to);
    if (endpoint === undefined) return null;
    const { host, port } = endpoint;
    const known = this.#channels.get(to);
    if (known?.address.host === host && known.address.port === port) return known;
    known?.close();
    const channel = this.#open({ host, port });
    this.#channels.set(to, channel);
    return channel;
  }

  #open(address: Address): Channel {
    const options = { clientId: `raft-client-${this.#nodeId}`, connectTimeoutUs: this.#timeoutUs };
    return openChannel(this.#host, address, options);
  }
}
