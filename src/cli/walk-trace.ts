/** `ordeal replay --step`: a trace, event by event, as lines are typed or piped in. */
import { createInterface } from 'node:readline';
import { PassThrough } from 'node:stream';
import type { TraceRecord } from '../harness/trace/record.ts';
import { Walk, walkHelp } from '../report/walk.ts';

export async function walkTrace(records: readonly TraceRecord[], fromUs: number): Promise<void> {
  const { stdin: input, stdout: output } = process;
  const walk = new Walk(records, fromUs);
  // Line editing needs escape sequences. This passes them as bytes, which are not filtered.
  const editing = new PassThrough().on('data', (bytes) => output.write(bytes));
  const lines = createInterface({
    input,
    output: editing,
    prompt: '> ',
    terminal: input.isTTY === true,
  });
  output.write(`\n${walkHelp}\n${walk.go('')}`);
  lines.prompt();
  for await (const line of lines) {
    const told = walk.go(line);
    if (told === null) break;
    output.write(told);
    lines.prompt();
  }
  lines.close();
}
