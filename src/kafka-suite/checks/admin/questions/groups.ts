/** Who is in a group and has what, and what the group has committed. */
import { appendTo } from '../../../../base/collections.ts';
import type { NodeId, Offset } from '../../../../base/ids.ts';
import type { TopicPartition } from '../../../../kafka/client/group/topic-partition.ts';
import type { GroupHistory, Stay } from '../../../history/groups.ts';
import { Beliefs } from '../../../model/groups/beliefs.ts';
import { topicOf } from '../../../model/incarnations.ts';
import { liveStays } from '../../groups/converging.ts';
import { type Difference, differences, type Question, type Truth } from './question.ts';

const nameOf = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`;

/** Once each, though a member may still have one of a topic that was there before. */
const partitionsInWords = (names: readonly string[]): string =>
  [...new Set(names)].sort().join(' ') || '–';

/** As a coordinator calls it, whichever topic of the name it is of. */
const plain = (partition: string): string => partition.replace(/#\d+$/, '');

/** Who speaks for a group; −1: nobody. */
const coordinatorOf = ({ groups, view }: Truth, group: string): NodeId =>
  view.partitions.get(groups.find(group)?.coordinator ?? '')?.leader ?? -1;

/** As members have heard it themselves. */
export const whoIsInGroups: Question = async ({ groupAdmin }, truth) => {
  const { groups, history } = truth;
  const live = liveStays(history.groups);
  // Whose members were all refused is no group.
  const names = [...live.keys()].filter((name) => (groups.find(name)?.members().length ?? 0) > 0);
  if (names.length === 0) return [];
  const listed = new Map((await groupAdmin.listGroups()).map((one) => [one.groupId, one]));
  const described = await groupAdmin.describeGroups(names);
  const beliefs = new Beliefs(history.groups);
  beliefs.advance();
  const owned = new Map<string, string[]>();
  for (const [partition, { stay }] of beliefs.all()) {
    appendTo(owned, stay.by, plain(partition));
  }
  return described.flatMap((group): Difference[] => {
    const { groupId, members, protocol, state } = group;
    const broker = coordinatorOf(truth, groupId);
    // The list was asked for a moment earlier.
    const moving = [listed.get(groupId)?.state ?? '', state].find((one) => rebalancing.has(one));
    if (moving !== undefined) {
      return [{ broker, what: `group ${groupId}`, told: moving, is: 'Stable', restless: groupId }];
    }
    const told = new Map([
      [`group ${groupId}`, state],
      [`group ${groupId} in the list`, stateListed(listed.get(groupId), protocol)],
      ...members.map(({ assignment, clientId }): [string, string] => [
        `the assignment of ${clientId} in group ${groupId}`,
        partitionsInWords(assignment.map(nameOf)),
      ]),
    ]);
    // Who was refused tries again each second, and may be so again: where the group is of the other
    // protocol, and cannot change.
    const isIn = (stay: Stay): boolean =>
      owned.has(stay.by) ||
      members.some(({ clientId }) => clientId === stay.by) ||
      !followsRefusal(stay, history.groups);
    const is = new Map([
      [`group ${groupId}`, 'Stable'],
      [`group ${groupId} in the list`, 'Stable'],
      ...live
        .get(groupId)!
        .filter(isIn)
        .map(({ by }): [string, string] => [
          `the assignment of ${by} in group ${groupId}`,
          partitionsInWords(owned.get(by) ?? []),
        ]),
    ]);
    return differences(broker, told, is);
  });
};

const followsRefusal = ({ by, id }: Stay, { stays }: GroupHistory): boolean =>
  stays.findLast((before) => before.by === by && before.id < id)?.ended === 'failed';

/** Who has gone without a word is put out, by whoever coordinates its group by then. */
export const whoHasVanished: Question = async ({ groupAdmin }, truth) => {
  const left = truth.history.operations.all.filter(({ kind }) => kind === 'vanish');
  const names = new Set(left.map(({ about }) => about.group));
  if (names.size === 0) return [];
  // One that is empty and has no offsets may be gone.
  const listed = (await groupAdmin.listGroups()).filter(({ groupId }) => names.has(groupId));
  return listed.flatMap(({ groupId, state }) => {
    const said = (what: string) => new Map([[`group ${groupId}, whose members are gone,`, what]]);
    return differences(coordinatorOf(truth, groupId), said(state), said('Empty'));
  });
};

const rebalancing: ReadonlySet<string> = new Set([
  'PreparingRebalance',
  'CompletingRebalance',
  'Assigning',
  'Reconciling',
]);

const stateListed = (
  group: { readonly state: string; readonly type: string } | undefined,
  protocol: string,
): string => {
  if (group === undefined) return 'not there';
  return group.type === protocol ? group.state : `${group.state}, of type ${group.type}`;
};

/** What was replicated last counts, for whoever asks. */
export const whatGroupsCommitted: Question = async ({ groupAdmin }, truth) => {
  const { groups, view } = truth;
  // Coordinators tell of a topic that is gone by its id, and another may have its name.
  const isClear = (partition: string): boolean =>
    view.partitions.has(partition) && !groups.deletedTopics.has(topicOf(partition));
  const found: Difference[] = [];
  for (const { group, offsets: kept } of groups.all) {
    const sayingOf = (offsets: Iterable<readonly [partition: string, offset: Offset]>) =>
      new Map(
        [...offsets]
          .filter(([partition, offset]) => offset >= 0 && isClear(partition))
          .map(([partition, offset]) => [
            `the committed offset of group ${group} for ${partition}`,
            String(offset),
          ]),
      );
    const answer = await groupAdmin.listConsumerGroupOffsets(group);
    const told = sayingOf(answer.map((one) => [nameOf(one), one.offset]));
    const is = sayingOf([...kept].map(([name, { observation }]) => [name, observation.offset]));
    found.push(...differences(coordinatorOf(truth, group), told, is));
  }
  return found;
};
