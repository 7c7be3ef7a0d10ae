import * as z from 'zod';
import { kafkaPoints } from '../../../src/kafka/points.ts';
import { commonFields } from '../../../src/kafka-suite/faults/fields.ts';
import { faultKinds, serviceFaultKinds } from '../../../src/kafka-suite/faults/registry.ts';
import { sightsOf } from '../../../src/kafka-suite/faults/sights.ts';
import { targetKinds } from '../../../src/kafka-suite/faults/targets/registry.ts';
import { operations } from '../../../src/live/control/operations.ts';
import { probes } from '../../../src/live/control/probes.ts';
import { liveKinds } from '../../../src/live/faults/registry.ts';
import { liveTargets } from '../../../src/live/faults/targets.ts';
import { families } from '../../../src/live/metrics/families.ts';
import { clusterOptionsSchema } from '../../../src/live/test-cluster/options.ts';
import { fieldsOf, fieldTable, parametersOf } from './fields.ts';
import { code, glossary, page, table } from './markdown.ts';
import { securitySettings } from './security.ts';
import type { Sources } from './types.ts';

const isLive = (kind: string): boolean => liveKinds.some(({ name }) => name === kind);
const aliasFields = ['answers', 'when.seen', 'byHand'];

export function faultsPage(sources: Sources): string {
  const input = sources.exportedType('src/kafka-suite/faults/registry.ts', 'FaultInput');
  const common = fieldsOf(z.object(commonFields)).filter(({ name }) => !aliasFields.includes(name));
  const subjects = ['partitions', 'nodes', 'groups', 'transactions', 'services'] as const;
  const events = subjects.map((subject) => [subject, sightsOf(subject).map(code).join(', ')]);
  return page(
    'Faults',
    'Every fault has a `kind` and these fields. The report says which machines it affected and what it did there.',
    fieldTable(common, ({ path }) => sources.commentAt(input, path)),
    '## Kinds',
    `A simulation supports all ${faultKinds.length + serviceFaultKinds.length} kinds. The ${faultKinds.filter(({ name }) => isLive(name)).length} marked *live* also work on a [live cluster](live.md).`,
    table(
      ['kind', 'description', 'fields', 'live'],
      [...faultKinds, ...serviceFaultKinds].map(({ name, does, notDrawn, schema }) => [
        code(name),
        notDrawn === undefined ? does : `${does}. Only in scripts: ${notDrawn}`,
        parametersOf(schema, [...Object.keys(commonFields), ...aliasFields]),
        isLive(name) ? 'yes' : '',
      ]),
    ),
    'Seeds generate `bit-rot`, `misdirected-write` and `unreadable-sector` only if `cluster.settings.logScrubIntervalMs` is at most 5000, and `failed-directory` only with several log directories.',
    '## Faults of content',
    'The default service mix does not use `bad-record`, `kafka-error`, `http-error` or `http-timeout`. Script them, or name them in `faults.random.kinds`. Seeds choose only transient Kafka errors. The HTTP kinds act on HTTP/1.',
    glossary('content', [
      ['duplicate', 'The record is written twice. The flow treats it like any repeated id.'],
      ['unparsable', 'The value is three 0xFF bytes, after its schema id if it has one.'],
      ['null-value', 'The record is a tombstone.'],
      ['null-key', 'The record has no key, so it can go to another partition.'],
      ['unknown-schema', 'The value is in the Confluent wire format, with schema id 2147483647.'],
      [
        'too-large',
        'The record is just below the limit of its topic, at most 1 MiB, so a larger output or dead letter is rejected. A JSON object gets a field `padding`, and any other value gets trailing spaces.',
      ],
    ]),
    'Except for a duplicate, a flow requires no output for a bad record, and counts it as `spoiled-input`. `id` may throw for the record, for unchanged copies and for later dead letters. If `respond` throws for such a copy, the status is 400. All other inputs must get through, and a bad record excuses no exit.',
    '## Targets',
    'A role is resolved to machines when the fault is injected.',
    glossary(
      'target',
      targetKinds.map(({ form, means }) => [form, means]),
    ),
    '## Trigger events',
    'A `*-response` event fires after the broker writes the response and before the client receives it, whether or not it is an error. Its `of` can also name the client. `http-response` fires when a service begins an HTTP response, and its `of` names that service. An event of the metadata log counts once, however many nodes read it.',
    table(['subject', 'events'], events),
    '## Delay points',
    "A delay point is a place where Kafka's broker hands work to another thread. A plan's `points` delay `perMille` of the passes by up to `longestMs`, on one `machine` or on all.",
    glossary('point', Object.entries(kafkaPoints)),
  );
}

export function livePage(sources: Sources): string {
  const options = sources.exportedType('src/cluster.ts', 'ClusterOptions');
  return page(
    'Live cluster',
    'For an introduction see [Test against a live cluster](../guides/live-cluster.md). The [API](api.md#ordealcluster) lists the methods and wait conditions.',
    '## Options of cluster()',
    fieldTable(
      fieldsOf(clusterOptionsSchema, (name) => name === 'settings'),
      ({ path }) => sources.commentAt(options, path),
    ),
    '## Faults',
    'An `api` is a Kafka API name such as `Produce`. A count applies to each affected broker. Other kinds work only in a simulation and are rejected here.',
    glossary(
      'kind',
      liveKinds.map(({ name, does }) => [name, does]),
    ),
    '## Targets',
    glossary(
      'target',
      liveTargets.map(({ form, means }) => [form, means]),
    ),
    '## Control API',
    '`GET /openapi.json` describes the request and response bodies.',
    glossary(
      'request',
      [...Object.values(operations), ...probes.map((probe) => ({ ...probe, method: 'GET' }))].map(
        ({ method, path, does }) => [`${method} ${path}`, does],
      ),
    ),
    ...securitySettings(),
    '## Metrics',
    'The counters of a node start at zero with each of its processes. A node that is down or paused has no series of its own.',
    glossary(
      'metric',
      families.map(({ name, help }) => [name, help]),
    ),
  );
}
