/** Runs Python code that a test gives, on the machine `store`. */

import { expect } from 'vitest';
import { trial } from '../../../src/index.ts';

export const everyMs = 7_000;
export const fault = (kind, atMs, durationMs = 100, more = {}) => ({
  kind,
  target: 'store',
  atMs,
  durationMs,
  ...more,
});
export const losses = (count) =>
  Array.from({ length: count }, (_, at) => fault('power-loss', 1_000 + at * everyMs));

export const run = async (machines, script, fields = {}) => {
  const phases = { warmUpMs: 0, chaosMs: script.at(-1).atMs + everyMs, calmMs: 0 };
  const given = {
    name: 'disk',
    description: 'What a disk keeps.',
    cluster: false,
    complete: false,
    machines,
    phases,
  };
  return (await trial({ ...given, faults: { script }, ...fields })).result;
};

/** `codeFor` gets the files that a process finds at its start. */
export async function python(codeFor, script, DATA = '{{scratch}}', more = {}, fields = {}) {
  const said = [];
  const program = (host, { report }) => {
    report('started');
    const accept = (connection) => {
      let [rest, count] = ['', 0];
      const onData = (bytes) => {
        const lines = (rest + Buffer.from(bytes)).split('\n');
        rest = lines.pop();
        for (const line of lines) {
          said.push(JSON.parse(line));
          if (count++ === 0)
            connection.write(Buffer.from(`${JSON.stringify(codeFor(said.at(-1), said.length))}\n`));
        }
      };
      return { onData, onClose() {} };
    };
    host.network.listen(7000, accept, () => {});
    return { stop: () => host.exit(0, 'done') };
  };
  const command = ['sh', '-c', 'mkdir -p "$DATA"; sync; exec /usr/bin/python3 -S steps.py'];
  const store = { command, cwd: import.meta.dirname, env: { DATA }, ...more };
  const result = await run({ driver: { program }, store }, script, fields);
  expect(result.verdict, result.reason || JSON.stringify(result.violations)).toBe('pass');
  return { said, result };
}
