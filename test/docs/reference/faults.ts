import * as z from 'zod';
import { commonFields } from '../../../src/kafka-suite/faults/fields.ts';
import { sightsOf } from '../../../src/kafka-suite/faults/sights.ts';
import { targetKinds } from '../../../src/kafka-suite/faults/targets/registry.ts';
import { operations } from '../../../src/live/control/operations.ts';
import { probes } from '../../../src/live/control/probes.ts';
import { liveKinds } from '../../../src/live/faults/registry.ts';
import { liveTargets } from '../../../src/live/faults/targets.ts';
import { families } from '../../../src/live/metrics/families.ts';
import { clusterOptionsSchema } from '../../../src/live/test-cluster/options.ts';
import { effectActions } from '../../../src/services/faults/actions.ts';
import { faultKinds, serviceFaultKinds } from '../../../src/trial/faults/registry.ts';
import { fieldsOf, fieldTable, parametersOf } from './fields.ts';
import { code, glossary, type Parts, table } from './markdown.ts';
import type { Sources } from './types.ts';

export function faultsParts(sources: Sources): Parts {
  const input = sources.exportedType('src/trial/faults/registry.ts', 'FaultInput');
  const common = fieldsOf(z.object(commonFields)).filter(({ name }) => name !== 'byHand');
  const subjects = ['partitions', 'nodes', 'voters', 'groups', 'transactions', 'services'] as const;
  const events = subjects.map((subject) => [subject, sightsOf(subject).map(code).join(', ')]);
  return {
    fields: fieldTable(common, ({ path }) => sources.commentAt(input, path)),
    kinds: table(
      ['kind', 'description', 'fields'],
      [...faultKinds, ...serviceFaultKinds].map(
        ({ name, description: does, notGenerated, schema }) => [
          `${code(name)}${notGenerated === undefined ? '' : '†'}`,
          does,
          parametersOf(schema, Object.keys(commonFields)),
        ],
      ),
    ),
    targets: glossary(
      'target',
      targetKinds.map(({ form, means }) => [form, means]),
    ),
    actions: glossary(
      'action',
      Object.entries(effectActions).map(([name, { description }]) => [name, description]),
    ),
    events: table(['subject', 'events'], events),
  };
}

export function liveParts(sources: Sources): Parts {
  const options = sources.exportedType('src/cluster.ts', 'ClusterOptions');
  return {
    options: fieldTable(
      fieldsOf(clusterOptionsSchema, (name) => name === 'settings'),
      ({ path }) => sources.commentAt(options, path),
    ),
    faults: glossary(
      'kind',
      liveKinds.map(({ name, description: does }) => [name, does]),
    ),
    targets: glossary(
      'target',
      liveTargets.map(({ form, means }) => [form, means]),
    ),
    requests: glossary(
      'request',
      [...Object.values(operations), ...probes.map((probe) => ({ ...probe, method: 'GET' }))].map(
        ({ method, path, does }) => [`${method} ${path}`, does],
      ),
    ),
    metrics: glossary(
      'metric',
      families.map(({ name, help }) => [name, help]),
    ),
  };
}
