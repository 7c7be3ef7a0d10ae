/** Writes a scenario whose service keeps a counter in a file, and must never repeat a number. */
export function writeCounter(folder, name, isAtomic) {
  folder.write(
    `${name}.cjs`,
    `const fs = require('node:fs');
const { report } = require('ordeal/process');
let id = fs.existsSync('/id') ? Number(fs.readFileSync('/id')) : 0;
setInterval(() => {
  fs.writeFileSync('${isAtomic ? '/new' : '/id'}', String(++id)); // <b>
  ${isAtomic ? "fs.renameSync('/new', '/id');" : ''}
  for (const kind of ['asked', 'given']) report(kind, { id });
}, 100);
`,
  );
  folder.write(
    `${name}.ts`,
    `export default {
  name: '${name}',
  description: 'A counter in a file.',
  phases: { warmUpMs: 0, chaosMs: 1_000, calmMs: 1_000 },
  topics: [{ name: 'unused', partitions: 1 }],
  machines: { counter: { entry: ${JSON.stringify(folder.file(`${name}.cjs`))} } },
  expect: [
    { from: { report: 'asked' }, to: { report: 'given' }, id: ({ facts }) => facts.id, delivery: 'exactly-once' },
  ],
};`,
  );
  return `${name}.ts`;
}
