/** The observed history of Kafka, in the terms in which stories follow a message. */

import { topicOf } from '../kafka-suite/model/incarnations.ts';
import type { Messaging, Position, Receipt, SentMessage } from '../services/messaging.ts';
import { addRecord } from '../services/story/record.ts';
import type { Story } from '../services/story/story.ts';
import type { KafkaContext } from './context.ts';
import type { ProduceEvent } from './observe/observed.ts';
import { commitOf, RecordTrail, tellCommit, tellProduce } from './record-trail.ts';
import type { KafkaFacts } from './steps.ts';
import { flowRecordOf } from './topic-end.ts';

type Messages = Pick<
  Messaging,
  | 'sent'
  | 'messageAt'
  | 'receipts'
  | 'topicsReadBy'
  | 'commitOf'
  | 'tellMissed'
  | 'tellResumed'
  | 'tellSettings'
  | 'tellIdempotence'
>;

export function messagesOf(context: KafkaContext): Messages {
  const { processes, spans } = context.observer;
  const { observed } = context.history;
  const trailOf = ({ sequence, offset }: Position, service: string): RecordTrail =>
    new RecordTrail(context, service, sequence, offset);
  const servicesOf = (): string[] => [...new Set(processes.all.map(({ service }) => service))];
  const groupsOf = (service: string): string[] =>
    processes.all.flatMap((one) => (one.service === service ? [...one.groups.keys()] : []));

  function tellSetting(
    story: Story,
    machine: string,
    atUs: number,
    facts: Omit<KafkaFacts & { did: 'setting' }, 'did'>,
  ) {
    return story.add<KafkaFacts>({ machine, atUs }, { did: 'setting', ...facts });
  }

  function messagesIn(write: ProduceEvent): SentMessage[] {
    const fate = context.logs()(write.partition).fateOf(write);
    return write.records.map((content, nth) => {
      const offset = write.offset < 0 ? -1 : write.offset + nth;
      return {
        origin: write,
        sequence: write.partition,
        offset,
        record: flowRecordOf(write, content, offset),
        server: `b${write.broker}`,
        isConfirmable: write.acks !== 0,
        isAcknowledged: write.outcome === 'acknowledged',
        fate,
        untilUs: Math.max(write.atUs, write.respondedUs),
        tell: (story, label) => tellProduce(story, write, label, offset, fate),
      };
    });
  }

  return {
    sent: () =>
      observed
        .of('produce')
        .filter((write) => processes.of(write))
        .flatMap(messagesIn),

    messageAt({ sequence, offset }) {
      const has = (one: ProduceEvent): boolean =>
        one.partition === sequence &&
        one.offset >= 0 &&
        one.offset <= offset &&
        offset < one.offset + one.count;
      const all = observed
        .of('produce')
        .filter(has)
        .map((write) => messagesIn(write)[offset - write.offset]);
      return all.find((one) => one?.fate === 'committed') ?? all[0];
    },

    receipts: (message) =>
      servicesOf()
        .flatMap((service) => {
          const trail = trailOf(message, service);
          return trail.deliveries.map(
            (origin): Receipt => ({
              origin,
              groups: [...processes.of(origin)!.groups].flatMap(([group, { everTopics }]) =>
                everTopics.has(origin.topic) ? group : [],
              ),
              isShared: origin.group !== undefined,
              tell(story, site) {
                trail.tellCommitBefore(story, origin);
                return trail.tellDelivery(story, origin, site);
              },
            }),
          );
        })
        .sort((a, b) => a.origin.atUs - b.origin.atUs),

    topicsReadBy: (service) => [
      ...new Set(
        processes.all.flatMap((one) =>
          one.service === service
            ? [...[...one.positions.keys()].map(topicOf), ...one.subscriptions]
            : [],
        ),
      ),
    ],

    commitOf(message, service) {
      const { commit } = trailOf(message, service);
      return commit && commitOf(context, commit);
    },

    tellResumed: (story, message, service) => void trailOf(message, service).tellResumed(story),

    tellMissed(story, message, service) {
      const trail = trailOf(message, service);
      if (trail.commit?.is === 'archival') {
        story.blame(tellCommit(story, trail.commit));
        return 'delivery-limit';
      }
      const resumed = trail.tellResumed(story);
      for (const other of servicesOf().filter((one) => one !== service)) {
        const { commit, deliveries } = trailOf(message, other);
        if (
          !commit ||
          processes.of(commit)!.service !== other ||
          deliveries.length === 0 ||
          !groupsOf(service).includes(commit.group)
        )
          continue;
        const setting = tellSetting(story, commit.machine, commit.atUs, {
          setting: 'group',
          value: commit.group,
          sharedWith: service,
        });
        story.clients(processes.of(commit)!, 'consumer');
        story.blame(setting);
        tellCommit(story, commit);
        return 'shared-group';
      }
      const span = spans.all
        .get(message.sequence)
        ?.find(({ client, from }) => client.service === service && from > message.offset);
      const isEarlier = (one: { service: string; startedUs: number }): boolean =>
        one.service === service && one.startedUs < (span?.client.startedUs ?? 0);
      const before = processes.all.findLast(isEarlier);
      if (span?.reset === 'no-commit') {
        const { machine } = span.client;
        const late = context
          .disturbances(0, span.atUs)
          .find(({ kind, machines }) => kind === 'late-start' && machines[0] === machine);
        const [group = ''] = span.groups;
        if (span.client.groups.get(group)?.isShared) {
          if (late && before === undefined) story.fault(late);
          story.blame(
            tellSetting(story, machine, span.atUs, { setting: 'share-reset', value: group }),
          );
          return 'share-reset';
        }
        if (before?.end && before.end.atUs <= span.atUs) story.end(before);
        else if (late && before === undefined) story.fault(late);
        trail.tellExpiry(story, span.atUs);
        story.blame(
          story.clients(span.client, 'consumer'),
          tellSetting(story, machine, span.atUs, {
            setting: 'reset',
            value: span.groups.join(', '),
          }),
        );
        return 'reset-to-latest';
      }
      const committed = trail.commit && tellCommit(story, trail.commit);
      if (trail.commit) addRecord(context, story, trail.commit);
      if (span) story.clients(span.client, 'consumer');
      return (committed ?? resumed ?? span) === undefined ? 'unread' : 'skipped';
    },

    tellIdempotence(story, write) {
      if (processes.of(write)?.isIdempotent === false)
        tellSetting(story, write.machine, write.atUs, { setting: 'idempotence', value: 'false' });
    },
    tellSettings(story, service, topics) {
      const isIts = (one: { machine: string; incarnation: number }): boolean =>
        processes.of(one)?.service === service;
      const writes = observed
        .of('produce')
        .filter((one) => isIts(one) && topics.includes(one.topic));
      const unconfirmed = writes.find(({ acks }) => acks === 0);
      if (unconfirmed)
        tellSetting(story, unconfirmed.machine, unconfirmed.atUs, { setting: 'acks', value: '0' });
      const transactions = observed.of('transaction');
      const fenced = transactions.find((one) => one.step === 'fenced' && isIts(one));
      const rival = transactions.find(
        (one) => one.transactionalId === fenced?.transactionalId && one.machine !== fenced.machine,
      );
      if (fenced && rival) story.clients(processes.of(fenced)!, 'producer');
      if (fenced && rival)
        tellSetting(story, fenced.machine, fenced.atUs, {
          setting: 'transactional-id',
          value: fenced.transactionalId,
          sharedWith: rival.machine,
        });
    },
  };
}
