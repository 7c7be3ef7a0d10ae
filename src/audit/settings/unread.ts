/**
 * Refuses the inputs of which the audit would check Kafka's defaults instead of the content: those
 * that name a modelled setting, in a key or in a value, where it is not read.
 */
import { brokerConfig } from '../../kafka/metadata/broker-configs.ts';
import { topicConfig } from '../../kafka/metadata/topic-configs.ts';
import { printable } from '../../report/printable.ts';
import { UsageError } from '../../sweep/exit.ts';
import type { Entry, Input } from '../files/entry.ts';
import { isOfSpring, settingsInJson } from '../files/spring.ts';
import { isOfLibrdkafka, javaNames, modelledNames, sharedNames } from './catalog.ts';
import { evidentRoles, type Placed, placeEntries, rolesOfName } from './roles.ts';

/** Families of Kafka's own names. Some end like a modelled one: `zookeeper.session.timeout.ms`. */
const families = [
  /^(listener|controller|group|metadata|offsets|transaction|share|remote|zookeeper|confluent)\./,
  /^(advertised|replica|socket|sasl|ssl|fetch|num|log\.(local|cleaner|flush|message|retention))\./,
  /^(security\.protocol|client\.(id|rack)|batch\.size|buffer\.memory|isolation\.level)$/,
];

/** Other software has these too, so they count only beside a word of Kafka's. */
const common: ReadonlySet<string> = new Set([
  'compression.type',
  'max.connections',
  'preallocate',
  'replication.factor',
  'request.timeout.ms',
  'retries',
  'session.timeout.ms',
]);

/** Throws a UsageError. A setting that `--set` gives is known, whatever the files say. */
export function rejectUnread(inputs: readonly Input[]): void {
  const flags = inputs.filter(({ path }) => path === null).flatMap(placeEntries);
  for (const input of inputs) {
    const placed = placeEntries(input);
    const isUsed = input.path === null || placed.some(isKafkas);
    const [unread] = unreadIn(input, placed).filter(
      ({ name }) => !flags.some((one) => one.role && one.name === name),
    );
    if (unread !== undefined) {
      const { name, source, where } = unread;
      const flag = `--set ${sharedNames.has(name) ? 'ROLE.' : ''}${name}=VALUE`;
      throw new UsageError(
        `${source}: ${name} is not read ${where}, and can change a guarantee: give it with ` +
          `${flag}${isUsed ? '' : ' instead of this file'}` +
          (sharedNames.has(name) ? ', where ROLE is broker, topic or producer' : ''),
      );
    }
    if (!isUsed)
      throw new UsageError(
        `${printable(input.path)}: it has no setting that the audit knows as Kafka's: leave the ` +
          'file out, and give its settings with --set',
      );
  }
}

interface Unread {
  readonly name: string;
  readonly source: string;
  readonly where: string;
}

function unreadIn({ entries, nested = [], rest = [] }: Input, placed: readonly Placed[]): Unread[] {
  const at = ({ source }: Entry, where: string, names: readonly string[]): Unread[] =>
    names.map((name) => ({ name, source, where }));
  const inKey = (entry: Entry, name: string, key = entry.key ?? entry.name): Unread[] =>
    at(entry, 'under this prefix or spelling', namesIn(key, name, key));
  const inValue = (entry: Entry): Unread[] => at(entry, 'inside this text', namesInText(entry));
  const unplaced = placed.filter(({ role }) => role === null);
  const inJson = entries.flatMap((entry) => settingsInJson(entry) ?? []);
  return [
    ...unplaced.flatMap(({ entry, name, reason }) => {
      if (reason !== undefined) return at(entry, `here (${reason})`, [name]);
      const isKnown = entry.role ?? entry.rank ?? brokerConfig(name) ?? topicConfig(name);
      return isKnown !== undefined || sharedNames.has(name) ? [] : inKey(entry, name);
    }),
    ...[...nested, ...inJson].flatMap((entry) => inKey(entry, '')),
    ...[...unplaced.map(({ entry }) => entry), ...nested, ...rest].flatMap(inValue),
  ];
}

const isKafkas = ({ entry, name, role }: Placed): boolean =>
  (role ?? entry.role ?? entry.rank ?? brokerConfig(name) ?? topicConfig(name)) !== undefined ||
  sharedNames.has(name) ||
  isOfLibrdkafka(entry.name) ||
  isOfSpring(entry) ||
  families.some((family) => family.test(name)) ||
  evidentRoles(rolesOfName(name).length > 0 ? entry : { ...entry, name }).length > 0;

/** Such as `-Dacks=1`, `--override min.insync.replicas=1` or `{"acks":1}`. */
const namesInText = ({ key = '', value }: Entry): string[] =>
  [...value.matchAll(/(-D(?=[a-z])|-*)(\w[\w.-]*)(\W?\s?[=:])?/g)].flatMap(
    ([, flag, word = '', assigns]) => {
      const isOwn = brokerConfig(word) !== undefined;
      if (isOwn && rolesOfName(word).length === 0) return [];
      // A topic called orders-retries is no setting.
      return namesIn(word, isOwn ? '' : word, flag || assigns ? `${key} ${value}` : '');
    },
  );

const bySpelling = new Map(modelledNames.map((name) => [name.replaceAll('.', ''), name]));
// Sarama's field, which a variable often spells as one word.
bySpelling.set('requiredacks', 'acks');
const mostWords = 10;

/**
 * The modelled settings in a key, in any case and with any separators. `dotted` is the key as
 * Kafka would spell it, and `context` is the text around it.
 */
function namesIn(key: string, dotted: string, context: string): string[] {
  const words = key.split(/[^a-zA-Z0-9]+|(?<=[a-z])(?=[A-Z])/).map((word) => word.toLowerCase());
  const found: string[] = [];
  for (let from = 0; from < words.length; from++)
    for (let count = Math.min(mostWords, words.length - from); count > 0; count--) {
      const name = bySpelling.get(words.slice(from, from + count).join(''));
      if (name === undefined) continue;
      found.push(javaNames.get(name) ?? name);
      from += count - 1;
      break;
    }
  if (families.some((family) => family.test(dotted)))
    return found.filter((name) => !common.has(name) && /^(prod|cons)/.test(rolesOfName(name)[0]!));
  return found.filter(
    (name) => !common.has(name) || /kafka|producer|consumer|messaging|topics/i.test(context),
  );
}
