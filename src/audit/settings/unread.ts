/** Refuses the files of which `--require` would check Kafka's defaults instead of the content. */
import { brokerConfig } from '../../kafka/metadata/broker-configs.ts';
import { topicConfig } from '../../kafka/metadata/topic-configs.ts';
import { printable } from '../../report/printable.ts';
import { UsageError } from '../../sweep/exit.ts';
import type { Entry, Input } from '../files/entry.ts';
import { isOfSpring, settingsInJson } from '../files/spring.ts';
import { isOfLibrdkafka, javaNames, sharedNames } from './catalog.ts';
import { evidentRoles, type Placed, placeEntries, rolesOfName } from './roles.ts';

/** Families of Kafka's own names. Some end like a modelled one: `zookeeper.session.timeout.ms`. */
const families = [
  /^(listener|controller|group|metadata|offsets|transaction|share|remote|zookeeper|confluent)\./,
  /^(advertised|replica|socket|sasl|ssl|fetch|num|log\.(local|cleaner|flush|message|retention))\./,
  /^(security\.protocol|client\.(id|rack)|batch\.size|buffer\.memory|isolation\.level)$/,
];

/** Throws a UsageError. A setting that `--set` gives is known, whatever the files say. */
export function rejectUnread(inputs: readonly Input[]): void {
  const flags = inputs.filter(({ path }) => path === null).flatMap(placeEntries);
  for (const input of inputs) {
    const placed = placeEntries(input);
    const others = placed.filter((one) => !isKafkas(one)).map(({ entry }) => entry);
    const isUsed = input.path === null || others.length < placed.length || others.some(isOfSpring);
    const inJson = input.entries.flatMap((entry) => settingsInJson(entry) ?? []);
    for (const entry of [...others, ...(input.nested ?? []), ...inJson]) {
      const name = modelledEnding(entry);
      if (name === undefined || flags.some((one) => one.role && one.name === name)) continue;
      throw new UsageError(
        `${entry.source}: ${name} is not read under this prefix or spelling, so --require cannot ` +
          `check it: give it with --set ${name}=VALUE${isUsed ? '' : ' instead of this file'}`,
      );
    }
    if (!isUsed)
      throw new UsageError(
        `${printable(input.path)}: it has no setting that the audit knows as Kafka's, so ` +
          '--require cannot check it: leave the file out, and give its settings with --set',
      );
  }
}

const isKafkas = ({ entry, name, role }: Placed): boolean =>
  (role ?? entry.role ?? entry.rank ?? brokerConfig(name) ?? topicConfig(name)) !== undefined ||
  sharedNames.has(name) ||
  isOfLibrdkafka(entry.name) ||
  families.some((family) => family.test(name)) ||
  evidentRoles(rolesOfName(name).length > 0 ? entry : { ...entry, name }).length > 0;

/** The modelled setting that a name ends with, in any case and with any separators. */
function modelledEnding({ name, key = name }: Entry): string | undefined {
  const words =
    key
      .replace(/([a-z])([A-Z])/g, '$1.$2')
      .toLowerCase()
      .match(/[a-z0-9]+/g) ?? [];
  const ending = [8, 7, 6, 5, 4, 3, 2, 1]
    .map((count) => words.slice(-count).join('.'))
    .find((one) => rolesOfName(one).some((role) => role !== 'audit'));
  if (ending === undefined) return undefined;
  // Other software has retries, timeouts and replicas too.
  const isCommon = /^(retries|replication\.factor|(request|session)\.timeout\.ms)$/.test(ending);
  const isForeign = isCommon && !/kafka|producer|consumer|messaging|topics/i.test(key);
  return isForeign ? undefined : (javaNames.get(ending) ?? ending);
}
