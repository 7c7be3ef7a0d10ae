import type { Applicability } from '../../../src/kafka-suite/config/guarantees.ts';
import { differences } from '../../../src/trial/apache/differences.ts';
import { uncheckedOnApache } from '../../../src/trial/apache/unchecked.ts';
import { excuses } from '../../../src/trial/checks/excuses.ts';
import { properties } from '../../../src/trial/checks/registry.ts';
import { readCounts } from '../../../tools/false-alarms/counts.ts';
import { code, glossary, type Parts, table } from './markdown.ts';

const guarantees: Readonly<Record<Applicability, string>> = {
  always: 'Every configuration.',
  'committed-stays':
    'The partition has had no unclean election that its topic allowed at that time. All guarantees below except `synced-first` also require this. Properties of transactions also require it of `__transaction_state`.',
  'acknowledged-stays':
    'The producer uses acks=all, or the partition has not lost or changed its leader since the send.',
  'groups-stay': "The group's partition of `__consumer_offsets` has had no such election either.",
  'synced-first':
    'The replicas had flush.messages=1 when they appended the record. Always applies to the metadata log.',
  'send-order':
    'The producer is idempotent, or it is the built-in one with `acks=all` and one request in flight.',
  idempotence: 'The producer is idempotent, and brokers cannot expire its state during a retry.',
  'processes-all': 'The group commits after processing or auto-commits.',
  'committed-records-only': 'Consumers use read_committed.',
  'results-once': 'The group commits offsets and results in one transaction.',
  'processes-once': 'The group commits before processing, and `groups-stay` applies.',
};

const { trials, alarms } = readCounts();

const labels = (names) => names.map((name) => code(name)).join(', ');

const isDiagnostic = ({ tier }: { readonly tier?: string }): boolean => tier === 'diagnostic';

const guaranteeOf = (appliesWhen: Applicability): string =>
  appliesWhen === 'always' ? '' : code(appliesWhen);

/** A deadline or a rate, which a slow host can excuse. */
const nameOf = ({ name, dependsOn }: (typeof properties)[number]): string =>
  `${code(name)}${dependsOn === 'time' ? '†' : ''}`;

export const propertiesParts = (): Parts => ({
  properties: table(
    ['property', 'a violation means', 'guarantee'],
    properties
      .filter((one) => !isDiagnostic(one))
      .map((one) => [nameOf(one), one.sentence, guaranteeOf(one.appliesWhen)]),
  ),
  guarantees: glossary('guarantee', Object.entries(guarantees)),
});

const withCounts = (listed: typeof properties): string =>
  table(
    ['property', 'a violation means', 'guarantee', 'exercised when', 'trials', 'alarms'],
    listed.map((one) => [
      nameOf(one),
      one.sentence,
      guaranteeOf(one.appliesWhen),
      one.risk,
      String(trials[one.name] ?? ''),
      String(alarms[one.name] ?? ''),
    ]),
  );

export const diagnosticsParts = (): Parts => ({
  diagnostics: withCounts(properties.filter(isDiagnostic)),
  others: withCounts(properties.filter((one) => !isDiagnostic(one))),
  unchecked: table(
    ['not checked', 'reason'],
    uncheckedOnApache.map(([why, names]) => [labels(names), why]),
  ),
  differences: table(
    ['allowed by', 'properties'],
    differences.map((one) => [one.name, labels(one.properties)]),
  ),
});

export const excusesParts = (): Parts => ({
  excuses: table(
    ['excuse', 'reason', 'scope'],
    excuses.map(({ name, reason, scope }) => [code(name), reason, scope]),
  ),
});
