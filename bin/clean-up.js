// Ends the real processes of a trial and removes its directory, once standard input closes. Each
// line of the input adds (`+id`) or removes (`-id`) a process group.
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import process from 'node:process';

const directory = process.argv[2];
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => {});

let input = '';
for await (const chunk of process.stdin) input += chunk;
const groups = new Set();
for (const [, sign, id] of input.matchAll(/([+-])(\d+)\n/g))
  groups[sign === '+' ? 'add' : 'delete'](Number(id));
for (const id of groups) attempt(() => process.kill(-id, 'SIGKILL'));

// On Linux, a child that has left its group is found by the variable that it has inherited.
for (const id of attempt(() => readdirSync('/proc'))?.filter(Number) ?? [])
  attempt(() => {
    if (readFileSync(`/proc/${id}/environ`).includes(`ORDEAL_TRIAL=${directory}\0`))
      process.kill(Number(id), 'SIGKILL');
  });
// An overlay leaves a folder without permissions, and so can a process.
attempt(() => execFileSync('chmod', ['-R', 'u+rwX', directory], { stdio: 'ignore' }));
rmSync(directory, { recursive: true, force: true, maxRetries: 10 });
process.exit(0);

/** A process can end at any moment. */
function attempt(act) {
  try {
    return act();
  } catch {
    return undefined;
  }
}
