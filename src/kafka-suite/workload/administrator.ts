/**
 * The administrator: a program that creates the scenario's topics as soon as there is a cluster to
 * create them in, and one that carries out the administrative activities of the plan, one after the
 * other.
 */
import type { Micros } from '../../base/ids.ts';
import { msToMicros } from '../../base/time.ts';
import type { Program } from '../../host/host.ts';
import type { Address } from '../../host/network.ts';
import type { NewTopic } from '../../kafka/client/admin/admin.ts';
import { KafkaClient } from '../../kafka/client/client.ts';
import { ClientError } from '../../kafka/client/errors.ts';
import { errorCode } from '../../kafka/protocol/errors.ts';
import type { AdministratorActor } from '../activities/actors.ts';
import { type Activity, activityKindOf, isBrokerChange } from '../activities/registry.ts';
import type { TopicDirectory } from '../activities/topic-directory.ts';
import { configsOfShareGroup, type HasShareGroups } from '../config/share-group.ts';
import type { History } from '../history/history.ts';
import { type ActivityShare, Performer } from './performer.ts';

export interface AdministratorRole extends HasShareGroups {
  readonly topics: readonly NewTopic[];
  readonly bootstrap: readonly Address[];
  /** The topics are there (null), or why they never will be. */
  readonly onCreated: (problem: string | null) => void;
}

export function administratorProgram(role: AdministratorRole): Program {
  return (host) => {
    const client = new KafkaClient({ host, clientId: 'admin', bootstrap: role.bootstrap });
    const end = (problem: string | null): void => {
      client.close();
      role.onCreated(problem);
      host.exit(0, 'done');
    };
    const admin = client.admin();
    const create = (topics: typeof role.topics): void =>
      void admin.createTopics(topics).then(
        () => end(null),
        (error: ClientError) => {
          // Not all brokers have registered yet.
          const isEarly = error.code === errorCode.invalidReplicationFactor;
          if (isEarly) host.timers.after(againUs, createRest);
          else end(error.message);
        },
      );
    /** Some of the topics may be there. */
    const createRest = (): void =>
      void admin.listTopics().then(
        (there) =>
          create(role.topics.filter(({ name }) => there.every((one) => one.name !== name))),
        (error: ClientError) => end(error.message),
      );
    // A broker that knows a topic then also knows the settings of the groups that read it.
    const configured = role.shareGroups?.map((group) =>
      admin.alterConfigs({ type: 'group', name: group.name }, configsOfShareGroup(group)),
    );
    if (configured === undefined) create(role.topics);
    else
      Promise.all(configured).then(
        () => create(role.topics),
        (error: ClientError) => end(error.message),
      );
    return { stop: () => host.exit(0, 'asked to stop') };
  };
}

const againUs: Micros = 500_000;

export interface OperatorRole extends ActivityShare {
  readonly name: string;
  readonly bootstrap: readonly Address[];
  readonly versionsBack: number;
  readonly brokers: () => AdministratorActor['brokers'];
  readonly controls: AdministratorActor['controls'];
  readonly controllers: AdministratorActor['controllers'];
  readonly history: History;
  readonly directory: TopicDirectory;
  readonly now: () => Micros;
  /** True from the moment when nothing more is to be begun. */
  readonly finished: () => boolean;
}

/** How long it looks for a topic before it lets the matter rest. */
const lookTimeoutMs = 10_000;

export function operatorProgram(role: OperatorRole): Program {
  let incarnations = 0;
  return (host) => {
    const { name, bootstrap, finished, history, versionsBack } = role;
    const performer = new Performer(host, role, incarnations++);
    const client = new KafkaClient({ host, clientId: name, bootstrap, versionsBack });
    const actor = actorOf(client, performer, role);
    let last: Promise<void> = Promise.resolve();
    const isUnfinishedChange = (one: Activity): boolean =>
      isBrokerChange(one) && !role.controls.changeOf(one.kind, one.broker).isDone;
    const enqueue = (activity: Activity): void => {
      last = last.then(async () => {
        if (isBrokerChange(activity) ? !isUnfinishedChange(activity) : finished()) return;
        history.operations.works(name);
        await activityKindOf(activity).run(activity, actor);
        history.operations.rests(name);
      });
    };
    // A change of brokers continues if the previous process began it or was down at its time.
    for (const activity of role.activities.filter(isUnfinishedChange))
      if (role.beganUs + msToMicros(activity.atMs) < role.now()) enqueue(activity);
    performer.begin(role, enqueue);
    return {
      stop() {
        client.close();
        host.exit(0, 'asked to stop');
      },
    };
  };
}

function actorOf(
  client: KafkaClient,
  performer: Performer,
  { brokers, controllers, controls, directory }: OperatorRole,
): AdministratorActor {
  const admin = client.admin();
  return {
    ...performer.actor(admin),
    groupAdmin: client.groupAdmin(),
    directory,
    controls,
    get brokers() {
      return brokers();
    },
    controllers,
    async topicId(topic) {
      try {
        const [found] = await admin.describeTopics([topic], { timeoutMs: lookTimeoutMs });
        return found?.id ?? null;
      } catch (error) {
        if (error instanceof ClientError) return null;
        throw error;
      }
    },
    async placement(topic, partition) {
      try {
        const [found] = await admin.describeTopics([topic], { timeoutMs: lookTimeoutMs });
        const state = found?.partitions[partition];
        if (state === undefined) return null;
        const changing = await admin.listReassignments({ timeoutMs: lookTimeoutMs });
        const own = changing.find((each) => each.topic === topic && each.partition === partition);
        const { isr, leader } = state;
        const replicas = own?.replicas ?? state.replicas;
        const wanted = replicas.filter((node) => own?.removing.includes(node) !== true);
        return { wanted, isr, leader };
      } catch (error) {
        if (error instanceof ClientError) return null;
        throw error;
      }
    },
  };
}
