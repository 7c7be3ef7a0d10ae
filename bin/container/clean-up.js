// Removes the containers and the folder of `--in-container` once standard input closes, so that
// also happens if the command is killed. Each line of the input has an engine and a container.
import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import process from 'node:process';

let input = '';
for await (const chunk of process.stdin) input += chunk;
for (const line of input.split('\n').slice(0, -1)) {
  const [engine, name] = JSON.parse(line);
  const options = { stdio: 'ignore', timeout: 60_000, windowsHide: true };
  spawnSync(engine, ['rm', '--force', '--volumes', name], options);
}
rmSync(process.argv[2], { recursive: true, force: true, maxRetries: 10 });
