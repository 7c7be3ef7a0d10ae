/** A server with a child in its process group and one outside it. It lists them in the file NOTES. */
import { spawn } from 'node:child_process';
import { appendFileSync } from 'node:fs';
import { createServer } from 'node:http';

const child = (detached) => spawn('sleep', ['600'], { detached, stdio: 'ignore' }).pid;
const pids = [process.pid, child(false), child(true)];
const { env, argv } = process;
createServer((_, response) => response.end()).listen(env.PORT, env.HOST, () =>
  appendFileSync(env.NOTES, `${JSON.stringify({ pids, env, argv, cwd: process.cwd() })}\n`),
);
