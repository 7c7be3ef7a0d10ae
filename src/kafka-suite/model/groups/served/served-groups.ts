/**
 * The groups of each coordinator, built from its requests, responses and records. It tells the
 * checks about each response before applying it, and about each member that a coordinator removes.
 */

import { getOrCreate } from '../../../../base/collections.ts';
import type { Micros, NodeId } from '../../../../base/ids.ts';
import type { Channel } from '../../../../harness/check/channel.ts';
import type { NodeSettings } from '../../../../kafka/config.ts';
import { configResource } from '../../../../kafka/metadata/config-def.ts';
import type { AlterConfigsRequest } from '../../../../kafka/protocol/apis/33-alter-configs.ts';
import { errorCode } from '../../../../kafka/protocol/errors.ts';
import type { KafkaEvents, RpcMessage } from '../../events.ts';
import type { SeenOf } from '../../seen.ts';
import type { SeenKept } from '../group-log.ts';
import type { GroupLogs } from '../group-logs.ts';
import type { GroupRequest, GroupResponse, MemberApi, Moment } from './exchange.ts';
import { codeOf, memberApis, senderOf } from './exchange.ts';
import { Identities, type Identity, widened } from './identities.ts';
import { OvertakenCommits } from './overtaken-commits.ts';
import { applyRecord } from './records.ts';
import { type Removal, removalOf } from './removal.ts';
import { applyRequest } from './requests.ts';
import { applyResponse } from './responses.ts';
import { isRepeatOf, ServedGroup } from './served-group.ts';

/** The clock and the settings of each running node. */
export interface NodeFacts {
  localUs(node: NodeId, atUs: Micros): Micros;
  settingsOf(node: NodeId): NodeSettings;
}

export class ServedGroups {
  readonly nodes: NodeFacts;
  /** Removals that nothing justified. */
  readonly unjustified: Removal[] = [];
  readonly overtaken = new OvertakenCommits();
  readonly #events: Channel<KafkaEvents>;
  readonly #logs: GroupLogs;
  readonly #identities = new Map<string, Identities>();
  /** By node and group. */
  readonly #served = new Map<string, ServedGroup>();
  /** By node and coordinator partition, the records of a load that has not finished. */
  readonly #loading = new Map<string, SeenKept[]>();
  /** By node and coordinator partition, the leader epoch of the last load. */
  readonly #loadedIn = new Map<string, number>();
  readonly #requests = new WeakMap<object, readonly [ServedGroup, GroupRequest]>();
  /** Members that records have dropped since the last request or response. */
  #dropped: (readonly [Removal, Moment])[] = [];
  #order = 0;

  constructor(events: Channel<KafkaEvents>, logs: GroupLogs, nodes: NodeFacts) {
    this.#events = events;
    this.#logs = logs;
    this.nodes = nodes;
    for (const api of memberApis)
      events.subscribe({
        [`receive ${api}`]: (message: RpcMessage) => this.#receive(api, message),
        [`response ${api}`]: (message: RpcMessage) => this.#respond(message),
      });
    events.subscribe({
      'group record': ([, seen]) => this.#record(seen),
      'groups loading': ([, seen]) => this.#load(seen),
      'receive AlterConfigs': (message) => this.#alter(message),
      'receive IncrementalAlterConfigs': (message) => this.#alter(message),
    });
  }

  find(node: NodeId, group: string): ServedGroup | undefined {
    this.#checkDropped();
    return this.#served.get(`${node} ${group}`);
  }

  identityOf(group: string, memberId: string): Identity | undefined {
    return this.#identities.get(group)?.get(memberId);
  }

  now(node: NodeId, atUs: Micros): Moment {
    return { order: this.#order++, localUs: this.nodes.localUs(node, atUs) };
  }

  #identitiesOf(group: string): Identities {
    return getOrCreate(this.#identities, group, () => new Identities());
  }

  #servedOf(node: NodeId, group: string, now: Moment): ServedGroup {
    let served = this.#served.get(`${node} ${group}`);
    if (served === undefined) {
      const sessionMs = this.nodes.settingsOf(node).groupConsumerSessionTimeoutMs;
      served = new ServedGroup({ node, group, sessionMs }, this.#identitiesOf(group), now);
      this.#served.set(`${node} ${group}`, served);
    }
    return served;
  }

  #receive(api: MemberApi, { atUs, node, request: body }: RpcMessage): void {
    this.#checkDropped();
    const sender = senderOf(body);
    const received = this.now(node!, atUs);
    const served = this.#servedOf(node!, sender.group, received);
    const request: GroupRequest = {
      group: sender.group,
      memberId: sender.memberId,
      instanceId: sender.instanceId,
      generation: sender.generation,
      api,
      node: node!,
      received,
      body,
      groupGeneration: served.generation,
      memberGeneration: served.members.get(sender.memberId)?.generation ?? -1,
      isBeforeAssignment:
        sender.generation === served.generation &&
        served.record?.generation !== served.generation &&
        served.isCalm(received.localUs),
      followsUnanswered: served.unanswered.has(sender.memberId),
    };
    this.#requests.set(body as object, [served, request]);
    applyRequest(served, request);
  }

  #respond({ answer: body, atUs, request: asked }: RpcMessage): void {
    const [served, request] = this.#requests.get(asked as object) ?? [];
    if (served === undefined || request === undefined) return;
    const { group, node } = request;
    const response = { request, atUs, sent: this.now(node, atUs), code: codeOf(body), body };
    // A late response says nothing about the state that the node has loaded since.
    if (this.find(node, group) !== served)
      return void this.#events.emit('group outdated', 'response');
    if (this.#isFromLoading(response)) return;
    this.#events.emit('group response', [served, response]);
    served.waiting.delete(request);
    // Other errors reject a request at once, and leave the earlier one waiting.
    if (response.code === errorCode.none || response.code === errorCode.unknownMemberId)
      for (const one of served.waiting) if (isRepeatOf(one, request)) served.superseded.add(one);
    applyResponse(served, response, (member) =>
      this.#removed(removalOf(served, member, response, response.sent)),
    );
  }

  /** As in Kafka, a coordinator that is still loading accepts every Heartbeat. */
  #isFromLoading({ code, request: { api, group, node } }: GroupResponse): boolean {
    if (api !== 'Heartbeat' || code !== errorCode.none) return false;
    return this.#logs.coordinators.mayBeLoading(this.#logs.find(group)?.coordinator ?? '', node);
  }

  #record(seen: SeenKept): void {
    const { coordinator, found, group, leaderEpoch, node } = seen.observation;
    if (found) {
      const records = getOrCreate(this.#loading, `${node} ${coordinator}`, () => []);
      records.push(seen);
      return;
    }
    // The load has already applied a write of an earlier epoch that completes late.
    if (leaderEpoch < (this.#loadedIn.get(`${node} ${coordinator}`) ?? -1))
      return void this.#events.emit('group outdated', 'write');
    const now = this.now(node, seen.atUs);
    const served = this.#servedOf(node, group, now);
    for (const member of applyRecord(served, seen, now))
      this.#dropped.push([removalOf(served, member, seen, now), now]);
    // A change of protocol drops the members and stores them again in the same batch.
    if (seen.observation.kind === 'offset-committed') return;
    this.#dropped = this.#dropped.filter(
      ([one]) => !one.served.stored.has(one.member.identity.memberId),
    );
  }

  #load({ atUs, observation: { coordinator, leaderEpoch, node } }: SeenOf<'groups-loaded'>): void {
    this.#loadedIn.set(`${node} ${coordinator}`, leaderEpoch);
    this.#checkDropped();
    for (const [key, { group, node: own }] of this.#served) {
      const place = this.#logs.find(group)?.coordinator ?? coordinator;
      if (own === node && place === coordinator) this.#served.delete(key);
    }
    const now = this.now(node, atUs);
    const loaded = new Set<ServedGroup>();
    for (const seen of this.#loading.get(`${node} ${coordinator}`) ?? []) {
      const served = this.#servedOf(node, seen.observation.group, now);
      applyRecord(served, seen, now);
      loaded.add(served);
    }
    this.#loading.delete(`${node} ${coordinator}`);
    for (const served of loaded) {
      for (const memberId of served.stored.keys()) {
        const identity = served.identities.get(memberId);
        if (identity !== undefined) served.admit(identity, now, now);
      }
    }
  }

  #alter({ request }: RpcMessage): void {
    for (const { configs, resourceName, resourceType } of (request as AlterConfigsRequest)
      .resources) {
      if (resourceType !== configResource.group) continue;
      const identities = this.#identitiesOf(resourceName);
      for (const { name, value } of configs)
        if (name === 'consumer.session.timeout.ms' && Number(value) > 0)
          identities.alteredSession = widened(identities.alteredSession, Number(value));
    }
  }

  #checkDropped(): void {
    if (this.#dropped.length === 0) return;
    for (const [removal, now] of this.#dropped.splice(0)) {
      const { member, served } = removal;
      const { instanceId, memberId } = member.identity;
      if (served.members.get(memberId) !== member) continue;
      this.#removed(removal);
      served.remove(member, now, instanceId === null);
    }
  }

  #removed(removal: Removal): void {
    if (removal.cause === null) this.unjustified.push(removal);
    this.#events.emit('member removed', removal);
  }
}
