/** The end of the draft, which the owner of the services completes. */

import { quoted, written } from '../template.ts';
import { block, commented, todo } from '../write/scenario-text.ts';
import type { Cluster } from './cluster.ts';

export const lastBlock = (cluster: Cluster): string[] => [
  ...topicLines(cluster),
  ...editLines(cluster),
];

function topicLines({ topics }: Cluster): string[] {
  const lines = topics.map(({ name, partitions, configs, isGuess }) => {
    const topic = {
      name,
      partitions,
      configs: Object.keys(configs).length > 0 ? configs : undefined,
    };
    return `${written(topic)},${isGuess ? ` ${todo('Only a variable names this topic.')}` : ''}`;
  });
  return lines.length > 0
    ? block('topics: [', lines, '],')
    : [`topics: [{ name: 'orders' }], ${todo('The file names no topic. List yours here.')}`];
}

function editLines({ topics }: Cluster): string[] {
  const input = quoted(topics[0]?.name ?? 'orders');
  return [
    todo('Write a record that your service accepts, and where its output must appear.'),
    ...commented([
      `load: [{ topic: ${input}, record: (n) => ({ value: JSON.stringify({ id: \`id-\${n}\` }) }) }],`,
      'expect: [',
      '  flow({',
      `    from: ${input},`,
      "    to: 'results', // A topic, or { sql: 'select id from results' } (ordeal docs flow-ends).",
      '    id: (record) => JSON.parse(record.value).id,',
      '  }),',
      '],',
    ]),
  ];
}
