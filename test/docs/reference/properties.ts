import { propertyLabel } from '../../../src/kafka-suite/checks/names.ts';
import { properties } from '../../../src/kafka-suite/checks/registry.ts';
import type { Pledge } from '../../../src/kafka-suite/config/guarantees.ts';
import { code, glossary, page, table } from './markdown.ts';

const guarantees: Readonly<Record<Pledge, string>> = {
  always: 'Every configuration.',
  'committed-stays':
    'Unclean leader election is off, or the plan has no faults. All guarantees below except `synced-first` also require this.',
  'acknowledged-stays': 'The producer uses acks=all, or the plan has no faults.',
  'groups-stay': 'Unclean leader election is also off for `__consumer_offsets`.',
  'synced-first': 'The topic has flush.messages=1. Always applies to the metadata log.',
  idempotence: 'The producer is idempotent, and brokers cannot expire its state during a retry.',
  'processes-all':
    'The group commits after processing or auto-commits, and neither an offset reset nor topic recreation makes it skip records.',
  'committed-records-only': 'Consumers use read_committed.',
  'results-once': 'The group commits offsets and results in one transaction.',
  'processes-once':
    'The group commits before processing, and its offsets are not reset, expired or lost.',
};

export const propertiesPage = (): string =>
  page(
    'Properties',
    'Every trial checks each property whose [guarantee](#guarantees) its configuration gives. A trial *exercises* a property when it reaches the precondition in the last column; `--coverage` lists the properties that no trial exercised. JSON output has the [old name](aliases.md#properties) of a renamed property.',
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
  );
