/** `node record.ts [text]` records Node's output of the programs whose name has the text. */
import { writeFileSync } from 'node:fs';
import { programs, runOnNode } from './programs.ts';

for (const program of programs.filter(({ name }) => name.includes(process.argv[2] ?? ''))) {
  const { output, stderr } = runOnNode(program);
  writeFileSync(program.recording, output);
  console.log(`== ${program.name}\n${output}${stderr}`);
}
