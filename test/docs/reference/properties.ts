import { excuses } from '../../../src/kafka-suite/checks/excuses.ts';
import { propertyLabel } from '../../../src/kafka-suite/checks/names.ts';
import { properties } from '../../../src/kafka-suite/checks/registry.ts';
import type { Pledge } from '../../../src/kafka-suite/config/guarantees.ts';
import { code, glossary, page, table } from './markdown.ts';

const guarantees: Readonly<Record<Pledge, string>> = {
  always: 'Every configuration.',
  'committed-stays':
    'The partition has had no unclean election that its topic allowed at that time. All guarantees below except `synced-first` also require this. Properties of transactions also require it of `__transaction_state`.',
  'acknowledged-stays':
    'The producer uses acks=all, or the partition has not lost or changed its leader since the send.',
  'groups-stay': "The group's partition of `__consumer_offsets` has had no such election either.",
  'synced-first':
    'The replicas had flush.messages=1 when they appended the record. Always applies to the metadata log.',
  idempotence: 'The producer is idempotent, and brokers cannot expire its state during a retry.',
  'processes-all': 'The group commits after processing or auto-commits.',
  'committed-records-only': 'Consumers use read_committed.',
  'results-once': 'The group commits offsets and results in one transaction.',
  'processes-once': 'The group commits before processing, and `groups-stay` applies.',
};

export const propertiesPage = (): string =>
  page(
    'Properties',
    'Every trial checks every property. An anomaly is *allowed* if its [guarantee](#guarantees) does not apply, *excused* if an [excuse](#excuses) explains it, and otherwise a violation. A trial *exercises* a property when it reaches the precondition in the last column; `--coverage` lists the properties that no trial exercised while they were guaranteed. JSON output has the [old name](aliases.md#properties) of a renamed property.',
    table(
      ['property', 'a violation means', 'guarantee', 'exercised when'],
      properties.map(({ name, sentence, pledge, risk }) => [
        code(propertyLabel(name)),
        sentence,
        pledge === 'always' ? '' : code(pledge),
        risk,
      ]),
    ),
    '## Guarantees',
    'A custom property selects one of these with `appliesWhen`. A property named in `breaks` is checked regardless.',
    glossary('guarantee', Object.entries(guarantees)),
    '## Excuses',
    'An excuse rests on what had happened by the time of the anomaly. Results count the cases of each one, and `--coverage` lists them.',
    table(
      ['excuse', 'reason', 'scope'],
      excuses.map(({ name, reason, scope }) => [code(name), reason, scope]),
    ),
  );
