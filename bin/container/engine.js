// Stands for `docker` or `podman` in the container of `--in-container`. It asks the host to run
// the command (src/cli/container/relay.ts). Usage: engine.js ENGINE ARGUMENT...
import { randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';

const [engine, ...args] = process.argv.slice(2);
const id = randomUUID();
process.chdir('/run/ordeal/requests');
fs.writeFileSync(id, JSON.stringify({ id, engine, command: args.join(' ') }));
fs.renameSync(id, `${id}.json`);

let ending;
while (ending === undefined) {
  await sleep(20);
  ending = fs.readdirSync('.').find((name) => name.startsWith(`${id}.code-`));
}
await pipeline(fs.createReadStream(`${id}.out`), process.stdout);
process.stderr.write(fs.readFileSync(`${id}.err`));
for (const name of [`${id}.out`, `${id}.err`, ending]) fs.rmSync(name);
process.exitCode = Number(ending.split('.code-')[1]);
