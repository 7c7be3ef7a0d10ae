/** The source of a scenario for a service whose topics are known. */
import type { Discovered, Output } from '../../sweep/workers/discover.ts';

export interface Written {
  readonly name: string;
  /** From the folder of the scenario, with forward slashes. */
  readonly entry: string;
  /** The SQL for `postgres()`, in the same form. */
  readonly sql?: string | undefined;
  readonly env: Readonly<Record<string, string>>;
}

/** A string literal in single quotes. */
export const quoted = (text: string): string =>
  `'${JSON.stringify(text).slice(1, -1).replaceAll('\\"', '"').replaceAll("'", "\\'")}'`;

const keyOf = (name: string): string => (name.includes('-') ? quoted(name) : name);

const listOf = (items: readonly string[]): string =>
  items.length === 1 ? items[0]! : `[${items.join(', ')}]`;

const idOf = (field: string): string =>
  `(record) => JSON.parse(record.value)${/^[a-z_]\w*$/i.test(field) ? `.${field}` : `[${quoted(field)}]`}`;

export const matchedOutputs = ({ outputs }: Discovered): Output[] =>
  outputs.filter(({ idField }) => idField !== null);

export function scenarioText({ name, entry, sql, env }: Written, found: Discovered): string {
  const { inputs, outputs, others, needs } = found;
  const topics = [...inputs, ...outputs.map(({ topic }) => topic), ...others];
  const variables = Object.entries(env).map(([key, value]) => `${quoted(key)}: ${quoted(value)}`);
  const hasFlow = matchedOutputs(found).length > 0;
  const init = sql === undefined ? '' : `{ init: new URL(${quoted(sql)}, import.meta.url) }`;
  const lines = [
    `import { ${hasFlow ? 'flow, ' : ''}scenario } from 'ordeal';`,
    ...needs.map(({ kind, module }) => `import { ${kind} } from ${quoted(module)};`),
    '',
    'export default scenario({',
    `  name: ${quoted(name)},`,
    `  description: ${quoted(`The ${name} service keeps working while machines and networks fail.`)},`,
    `  topics: [${topics.map((topic) => `{ name: ${quoted(topic)} }`).join(', ')}],`,
    '  machines: {',
    ...needs.flatMap(({ machine, kind, env, todo }) => [
      `    // The service finds it in ${Object.keys(env)[0]}.`,
      ...(todo === undefined ? [] : [`    // ${todo}`]),
      `    ${keyOf(machine)}: ${kind}(${kind === 'postgres' ? init : ''}),`,
    ]),
    `    ${keyOf(name)}: {`,
    `      entry: new URL(${quoted(entry)}, import.meta.url),`,
    '      count: 2,',
    ...(variables.length === 0 ? [] : [`      env: { ${variables.join(', ')} },`]),
    '    },',
    '  },',
    ...(inputs.length === 0 ? withoutLoad : [...loadLines(inputs), ...flowLines(found)]),
    '});',
  ];
  return `${lines.join('\n')}\n`;
}

const withoutLoad = [
  '  // The service reads no topic, so there is no load.',
  '  workload: { producers: 0, consumers: 0 },',
  '  faults: { service: {} },',
];

function loadLines(inputs: readonly string[]): string[] {
  const entries = inputs.flatMap((topic) => {
    const prefix = inputs.length === 1 ? 'o' : `${topic}-`;
    const value = `JSON.stringify({ id: \`${prefix}\${n}\` })`;
    return [
      '    {',
      `      topic: ${quoted(topic)},`,
      '      perSecond: 10,',
      '      // Replace this with a record as your service expects it.',
      `      record: (n) => ({ key: \`a\${n % 8}\`, value: ${value} }),`,
      '    },',
    ];
  });
  return ['  load: [', ...entries, '  ],'];
}

function flowLines(found: Discovered): string[] {
  const matched = matchedOutputs(found);
  const destinations = matched.map(({ topic, idField }) =>
    idField === 'id' ? quoted(topic) : `{ topic: ${quoted(topic)}, id: ${idOf(idField!)} }`,
  );
  const guess = quoted(found.outputs[0]?.topic ?? 'your-output-topic');
  const lines = [
    'expect: [',
    '  flow({',
    `    from: ${listOf(found.inputs.map(quoted))},`,
    `    to: ${matched.length === 0 ? guess : listOf(destinations)},`,
    `    id: ${idOf('id')},`,
    "    delivery: 'at-least-once',",
    ...(matched.every(({ keepsKey }) => keepsKey) ? ["    order: 'per-key',"] : []),
    '  }),',
    '],',
  ];
  if (matched.length > 0) return lines.map((line) => `  ${line}`);
  const why = 'No output had the id of its input. Import `flow`, and say what matches the two:';
  return [why, ...lines].map((line) => `  // ${line}`);
}
