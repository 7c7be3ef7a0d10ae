import { activityKinds, activitySchema } from '../../../src/kafka-suite/activities/registry.ts';
import { scenarioSchema } from '../../../src/trial/scenario/scenario.ts';
import { type Field, fieldsOf, fieldTable, parametersOf } from './fields.ts';
import { code, type Parts, table } from './markdown.ts';
import type { Sources } from './types.ts';

/** Fields whose parts are documented elsewhere. */
const links: Readonly<Record<string, string>> = {
  'cluster.settings': '[Node settings](#node-settings)',
  'faults.script': '[Faults](faults.md)',
  'activities.script': '[Kinds of activity](#kinds-of-activity)',
  stubs: '[Stubs](../guides/simulate-your-service.md#stubs)',
  expect: '[Flow](api.md#flow)',
  sometimes: '[Coverage](../guides/search.md#coverage)',
};

/** Each entry of `workload.each` repeats fields of the workload. */
const isLeaf = (name: string): boolean =>
  name in links || name === 'checks' || name === 'workload.each';

export function scenarioFields(sources: Sources): (Field & { readonly comment: string })[] {
  const input = sources.exportedType('src/index.ts', 'ScenarioInput');
  return fieldsOf(scenarioSchema, isLeaf)
    .filter(({ name }) => name !== 'checks')
    .map((field) => ({ ...field, comment: sources.commentAt(input, field.path) }));
}

export function scenarioParts(sources: Sources): Parts {
  const fields = scenarioFields(sources);
  const describe = ({ name }: Field): string => {
    const { comment } = fields.find((field) => field.name === name)!;
    return name in links ? `${comment} See ${links[name]}.` : comment;
  };
  const top = fields.filter(({ path }) => path.length === 1);
  const sections = top.flatMap(({ name }) => {
    const inner = fields.filter(({ path }) => path.length > 1 && path[0] === name);
    return inner.length === 0 ? [] : [`## ${name}`, fieldTable(inner, describe)];
  });
  return {
    fields: [fieldTable(top, describe), ...sections].join('\n\n'),
    activities: table(
      ['kind', 'description', 'fields'],
      activityKinds.map(({ name, does }, index) => [
        code(name),
        does,
        parametersOf(activitySchema.options[index]!, ['atMs', 'by']),
      ]),
    ),
  };
}
