/** The workload's share groups in one trial: their members, their checks and their phases. */
import type { Micros, NodeId } from '../../base/ids.ts';
import { atRisk } from '../../base/mark.ts';
import { msToMicros, secondsToMicros } from '../../base/time.ts';
import type { Check } from '../../harness/check/check.ts';
import { clientParts } from '../../kafka/client/client-parts.ts';
import { whyCommittedMayBeLost } from '../checks/given-up.ts';
import { audit } from '../checks/share/audit.ts';
import { shareChecks } from '../checks/share/checks.ts';
import { shareGroupCatchesUp } from '../checks/share/progress.ts';
import { administered } from '../checks/share/properties.ts';
import { nodeSettings } from '../config/settings.ts';
import {
  type ShareGroupWorkload,
  shareMembersOf,
  topicsOfShareGroup,
} from '../config/share-group.ts';
import type { KafkaEvents } from '../model/events.ts';
import { ShareTraffic } from '../model/share/traffic.ts';
import { ShareInspector } from '../workload/share/inspector.ts';
import { shareMemberProgram } from '../workload/share/member.ts';
import type { ClusterSetting } from './setting.ts';

const auditWithinUs = secondsToMicros(600);

export class ShareGroups {
  readonly checks: Check<KafkaEvents>[];
  readonly #trial: ClusterSetting;
  readonly #groups: readonly ShareGroupWorkload[];
  readonly #traffic: ShareTraffic;

  constructor(trial: ClusterSetting, groups: readonly ShareGroupWorkload[]) {
    const { events, model, impairments, cluster, report, guarantees, incarnations } = trial;
    const settings = nodeSettings(trial.scenario.cluster.settings);
    this.#trial = trial;
    this.#groups = groups;
    this.#traffic = new ShareTraffic(
      {
        events,
        logs: model.logs,
        momentOf: impairments.momentOf,
        nodeOf: cluster.nodeOf,
        offsetsPartitions: settings.offsetsTopicNumPartitions,
        statePartitions: settings.shareCoordinatorStateTopicNumPartitions,
      },
      groups.map((group) => ({
        name: group.name,
        readsCommitted: group.isolation === 'read_committed',
        startsAtEnd: group.autoOffsetReset === 'latest',
        lockUs: msToMicros(group.lockDurationMs ?? settings.groupShareRecordLockDurationMs),
        sessionUs: msToMicros(settings.groupShareSessionTimeoutMs),
        deliveryLimit: group.deliveryCountLimit ?? settings.groupShareDeliveryCountLimit,
        maxLocks: group.maxRecordLocks ?? settings.groupSharePartitionMaxRecordLocks,
      })),
    );
    const hadFault = (who: NodeId | string, ...span: [Micros, Micros]): boolean =>
      who === -1 ||
      impairments.hadFault(
        typeof who === 'string' ? who : cluster.topology.machineOf(who),
        ...span,
      );
    this.checks = shareChecks(this.#traffic, {
      report,
      leaders: this.#traffic.leaders,
      hadFault,
      wasImpaired: (partition, ...span) =>
        [...model.logs.find(partition)!.replicas.keys()].some((node) => hadFault(node, ...span)),
      wasDeleted: (partition, atUs) => incarnations.isDeleted(partition, atUs),
      whyLost: (partition, atUs) => whyCommittedMayBeLost(partition, atUs, guarantees, model),
    });
  }

  /** A group that got no record has shown nothing. */
  get whyUnchecked(): string | null {
    const idle = [...this.#traffic.groups.values()].find(({ sessions }) =>
      [...sessions.values()].flat().every(({ acquired }) => acquired.length === 0),
    );
    return idle
      ? `share group ${idle.name} got no record: write to its topics while its members run`
      : null;
  }

  start(isHealing: () => boolean): void {
    const {
      faultContext,
      world,
      plan,
      scenario,
      cluster: { bootstrap },
    } = this.#trial;
    for (const { machine, group } of shareMembersOf(plan.workload)) {
      const topics = topicsOfShareGroup(group, scenario.topics);
      const program = shareMemberProgram({ group, topics, bootstrap, isHealing });
      faultContext.supervisor.run(world.addMachine(machine), program);
    }
  }

  async catchUp(): Promise<void> {
    const { times, world, scenario } = this.#trial;
    for (const group of times.calmUs <= world.now ? this.#groups : []) {
      const facts = this.#traffic.groups.get(group.name)!;
      await shareGroupCatchesUp(
        this.#trial,
        this.#traffic,
        facts,
        topicsOfShareGroup(group, scenario.topics),
      );
    }
  }

  /** It resets and deletes the groups, so the other checks do not see its requests. */
  async audit(): Promise<void> {
    const {
      world,
      model,
      report,
      cluster: { bootstrap },
    } = this.#trial;
    this.#traffic.exchanges.isSealed = true;
    for (const { name: group, partitions } of this.#traffic.groups.values()) {
      const chosen = [...partitions.values()].find(
        ({ logs, writes }) =>
          !logs.isDeleted && writes.some((one) => one.code === 0 && one.stateBatches.length > 0),
      );
      if (chosen === undefined) continue;
      const place = { group, partition: chosen.logs.partition };
      let problem: string | null | undefined;
      world.addMachine(`auditor-${group}`).start((host) => {
        const inspector = new ShareInspector(
          clientParts({ host, clientId: 'auditor', bootstrap }),
          group,
        );
        void audit(inspector, chosen).then((found) => {
          problem = found;
          host.exit(0, 'done');
        });
        return { stop: () => host.exit(0, 'asked to stop') };
      });
      await this.#trial.runWhile(() => problem === undefined, world.now + auditWithinUs);
      atRisk(administered, place);
      if (problem === null) continue;
      const about = {
        ...place,
        offset: null,
        problem: problem ?? 'its administration did not end',
      };
      report(administered, {
        ...place,
        about,
        atUs: world.now,
        evidence: model.standing.proof(null),
      });
    }
  }
}
